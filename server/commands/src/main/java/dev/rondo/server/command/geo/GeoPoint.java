package dev.rondo.server.command.geo;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import java.util.Locale;

/**
 * A place on the earth, in degrees.
 *
 * @param longitude from -180 to 180
 * @param latitude from -90 to 90
 */
record GeoPoint(double longitude, double latitude) {
  /** The radius Redis calculates with, in metres. */
  static final double EARTH_RADIUS_METERS = 6372797.560856;

  /** The great-circle distance, in metres (haversine formula). */
  double metersTo(GeoPoint other) {
    double v = StrictMath.sin((Math.toRadians(other.longitude) - Math.toRadians(longitude)) / 2);
    if (v == 0) {
      return metersInLatitude(other);
    }
    double lat1 = Math.toRadians(latitude);
    double lat2 = Math.toRadians(other.latitude);
    double u = StrictMath.sin((lat2 - lat1) / 2);
    double a = u * u + StrictMath.cos(lat1) * StrictMath.cos(lat2) * v * v;
    return 2 * EARTH_RADIUS_METERS * StrictMath.asin(Math.sqrt(a));
  }

  /** The distance along a meridian, in metres. */
  double metersInLatitude(GeoPoint other) {
    return EARTH_RADIUS_METERS
        * Math.abs(Math.toRadians(other.latitude) - Math.toRadians(latitude));
  }

  /**
   * Parses a longitude followed by a latitude.
   *
   * @throws CommandException if they are out of range
   */
  static GeoPoint parse(Arguments in) {
    GeoPoint point = new GeoPoint(Numbers.parseDouble(in.next()), Numbers.parseDouble(in.next()));
    if (!Geohash.covers(point)) {
      throw CommandException.refusal(
          String.format(
              Locale.ROOT,
              "ERR invalid longitude,latitude pair %s,%s",
              fixed(point.longitude()),
              fixed(point.latitude())));
    }
    return point;
  }

  /** As C's {@code %f}. */
  private static String fixed(double number) {
    if (Double.isInfinite(number)) {
      return number > 0 ? "inf" : "-inf";
    }
    return FixedPoint.format(number, 6);
  }
}
