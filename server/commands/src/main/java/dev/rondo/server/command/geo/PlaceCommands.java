package dev.rondo.server.command.geo;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.sortedsets.ScoredMember;
import dev.rondo.server.command.sortedsets.SortedSet;
import dev.rondo.server.command.sortedsets.ZaddOptions;
import dev.rondo.server.command.sortedsets.ZaddUpdate;
import dev.rondo.server.redis.syntax.Arguments;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Set;

/** Commands on individual places, by member name. */
final class PlaceCommands {
  private PlaceCommands() {}

  static void geoadd(Invocation call) {
    Arguments in = new Arguments(call.arguments(), 2);
    Set<String> flags = in.takeFlags("NX", "XX", "CH");
    Arguments.require(in.hasNext() && in.remaining() % 3 == 0);
    Arguments.require(!flags.contains("NX") || !flags.contains("XX"));
    ZaddOptions options = ZaddOptions.of(flags);
    List<ScoredMember> members = new ArrayList<>(in.remaining() / 3);
    while (in.hasNext()) {
      GeoPoint point = GeoPoint.parse(in);
      members.add(new ScoredMember(in.next(), Geohash.score(point)));
    }
    call.update(
        call.key(1),
        new ZaddUpdate(options, members),
        (result, out) -> out.integer(result.count(options)));
  }

  static void geodist(Invocation call) {
    Arguments in = new Arguments(call.arguments(), 4);
    Arguments.require(in.remaining() <= 1);
    GeoUnit unit = in.hasNext() ? GeoUnit.parse(in) : GeoUnit.M;
    call.read(
        call.key(1),
        (entry, out) -> {
          SortedSet places = SortedSet.of(entry);
          OptionalDouble from = places.scoreOf(call.argument(2));
          OptionalDouble to = places.scoreOf(call.argument(3));
          if (from.isEmpty() || to.isEmpty()) {
            out.nil();
            return;
          }
          GeoPoint start = Geohash.point(from.getAsDouble());
          double meters = start.metersTo(Geohash.point(to.getAsDouble()));
          out.bulk(FixedPoint.format(meters / unit.meters(), 4));
        });
  }

  static void geohash(Invocation call) {
    SortedSet.readScores(
        call,
        (score, out) -> score.ifPresentOrElse(known -> out.bulk(Geohash.text(known)), out::nil));
  }

  static void geopos(Invocation call) {
    SortedSet.readScores(call, PlaceCommands::writePoint);
  }

  private static void writePoint(OptionalDouble score, ReplyWriter out) {
    if (score.isPresent()) {
      SearchCommands.write(Geohash.point(score.getAsDouble()), out);
    } else {
      out.nilArray();
    }
  }
}
