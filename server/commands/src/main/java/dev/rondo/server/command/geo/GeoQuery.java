package dev.rondo.server.command.geo;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.sortedsets.SortedSet;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The parsed arguments of a search. Parsing needs the sorted set, because Redis reports errors in
 * the order of the arguments, including a missing member. That error does not apply if the key is
 * missing.
 */
final class GeoQuery {
  /** The order of the answer. */
  enum Order {
    ANY,
    NEAREST_FIRST,
    FARTHEST_FIRST
  }

  private final Arguments in;
  private final GeoForm form;
  private final SortedSet places;

  private @Nullable GeoPoint center;
  private @Nullable GeoShape shape;
  private double unitMeters = 1;
  private boolean fromMember;
  private boolean fromPoint;
  private boolean withDistance;
  private boolean withHash;
  private boolean withPoint;
  private boolean any;
  private long count;
  private Order order = Order.ANY;
  private OptionalInt target = OptionalInt.empty();
  private boolean storesDistance;

  private GeoQuery(byte[][] arguments, GeoForm form, SortedSet places) {
    this.in = new Arguments(arguments, 2);
    this.form = form;
    this.places = places;
  }

  /**
   * Reads the arguments of a call.
   *
   * @param places the sorted set, empty when the key is missing
   * @throws CommandException when anything is wrong with them
   */
  static GeoQuery parse(byte[][] arguments, GeoForm form, SortedSet places) {
    GeoQuery query = new GeoQuery(arguments, form, places);
    query.readFixedArguments();
    query.in.skip(form.options() - query.in.position());
    while (query.in.hasNext()) {
      query.readOption();
    }
    query.refuseConflicts(Bytes.text(arguments[0]));
    return query;
  }

  private void readFixedArguments() {
    switch (form) {
      case GEORADIUS, GEORADIUS_RO -> {
        center = GeoPoint.parse(in);
        readCircle();
      }
      case GEORADIUSBYMEMBER, GEORADIUSBYMEMBER_RO -> {
        if (!places.isEmpty()) {
          center = pointOf(in.next());
          readCircle();
        }
      }
      case GEOSEARCH -> {}
      case GEOSEARCHSTORE -> target = OptionalInt.of(1);
    }
  }

  private void readCircle() {
    double radius = Numbers.parseDouble(in.next(), "ERR need numeric radius");
    if (radius < 0) {
      throw CommandException.refusal("ERR radius cannot be negative");
    }
    unitMeters = GeoUnit.parse(in).meters();
    shape = new GeoShape.Circle(radius * unitMeters);
  }

  private void readBox() {
    double width = Numbers.parseDouble(in.next(), "ERR need numeric width");
    double height = Numbers.parseDouble(in.next(), "ERR need numeric height");
    if (width < 0 || height < 0) {
      throw CommandException.refusal("ERR height or width cannot be negative");
    }
    unitMeters = GeoUnit.parse(in).meters();
    shape = new GeoShape.Box(width * unitMeters, height * unitMeters);
  }

  private GeoPoint pointOf(byte[] member) {
    OptionalDouble score = places.scoreOf(member);
    if (score.isEmpty()) {
      throw CommandException.refusal("ERR could not decode requested zset member");
    }
    return Geohash.point(score.getAsDouble());
  }

  private void readOption() {
    String word = in.nextWord();
    switch (word) {
      case "WITHDIST" -> withDistance = true;
      case "WITHHASH" -> withHash = true;
      case "WITHCOORD" -> withPoint = true;
      case "ANY" -> any = true;
      case "ASC" -> order = Order.NEAREST_FIRST;
      case "DESC" -> order = Order.FARTHEST_FIRST;
      case "COUNT" -> count = Numbers.atLeast(1, in.nextLong(), "ERR COUNT must be > 0");
      case "STORE", "STOREDIST" -> readStore(word.equals("STOREDIST"));
      default -> readShape(word);
    }
  }

  private void readStore(boolean distance) {
    storesDistance = distance;
    if (form != GeoForm.GEOSEARCHSTORE || !distance) {
      Arguments.require(form.mayStore() && in.hasNext());
      target = OptionalInt.of(in.skip(1));
    }
  }

  private void readShape(String word) {
    Arguments.require(form.isSearch());
    switch (word) {
      case "FROMMEMBER" -> {
        Arguments.require(!fromPoint);
        fromMember = true;
        byte[] member = in.next();
        center = places.isEmpty() ? null : pointOf(member);
      }
      case "FROMLONLAT" -> {
        Arguments.require(in.remaining() >= 2 && !fromMember);
        fromPoint = true;
        center = GeoPoint.parse(in);
      }
      case "BYRADIUS" -> {
        Arguments.require(in.remaining() >= 2 && !(shape instanceof GeoShape.Box));
        readCircle();
      }
      case "BYBOX" -> {
        Arguments.require(in.remaining() >= 3 && !(shape instanceof GeoShape.Circle));
        readBox();
      }
      default -> throw CommandException.syntaxError();
    }
  }

  private void refuseConflicts(String command) {
    if (target.isPresent() && (withDistance || withHash || withPoint)) {
      String what = form.isSearch() ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS";
      throw CommandException.refusal(
          "ERR " + what + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
    }

    if (form.isSearch() && !fromMember && !fromPoint) {
      throw CommandException.refusal(
          "ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for " + command);
    }
    if (form.isSearch() && shape == null) {
      throw CommandException.refusal(
          "ERR exactly one of BYRADIUS and BYBOX can be specified for " + command);
    }
    if (any && count == 0) {
      throw CommandException.refusal("ERR the ANY argument requires COUNT argument");
    }
  }

  /** The search; null if the key is missing, in which case the centre may be unknown. */
  @Nullable GeoSearch search() {
    return center == null || shape == null || places.isEmpty()
        ? null
        : new GeoSearch(center, shape);
  }

  /** The maximum number of results, 0 for all. */
  long count() {
    return count;
  }

  /** Whether the first matches suffice, instead of the nearest ones. */
  boolean any() {
    return any;
  }

  /** The result order; COUNT without ANY defaults to nearest first. */
  Order order() {
    return order == Order.ANY && count > 0 && !any ? Order.NEAREST_FIRST : order;
  }

  /** The position of the key that receives the result, if the call names one. */
  OptionalInt target() {
    return target;
  }

  /** Whether distances are stored, in the unit asked for, instead of hashes. */
  boolean storesDistance() {
    return storesDistance;
  }

  /** The unit of returned distances, in metres. */
  double unitMeters() {
    return unitMeters;
  }

  boolean withDistance() {
    return withDistance;
  }

  boolean withHash() {
    return withHash;
  }

  boolean withPoint() {
    return withPoint;
  }
}
