package dev.rondo.server.command.geo;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.redis.syntax.Arguments;

/** Units of length. */
enum GeoUnit {
  M(1),
  KM(1000),
  FT(0.3048),
  MI(1609.34);

  private final double meters;

  GeoUnit(double meters) {
    this.meters = meters;
  }

  double meters() {
    return meters;
  }

  /**
   * Reads a unit, ignoring case.
   *
   * @throws CommandException when there is no such unit
   */
  static GeoUnit parse(Arguments in) {
    GeoUnit unit = in.take(values());
    if (unit == null) {
      throw CommandException.refusal("ERR unsupported unit provided. please use M, KM, FT, MI");
    }
    return unit;
  }
}
