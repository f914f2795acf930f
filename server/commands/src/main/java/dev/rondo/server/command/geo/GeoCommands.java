package dev.rondo.server.command.geo;

import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.WRITE;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.command.table.KeySpec.Keyword;
import dev.rondo.server.command.table.KeySpec.Range;
import dev.rondo.server.command.table.KeyUse;
import dev.rondo.server.redis.syntax.Arguments;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Declares the geospatial commands. */
public final class GeoCommands {
  private static final KeySpec READ = KeySpec.one("RO", "access");
  private static final String PER_PLACE = "O(log(N)) for each place, with N places";
  private static final String PER_SEARCH =
      "O(log(N)+M) with N places, M of them in a rectangle about the shape";

  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    return Stream.of(places(), searches(), oldSearches()).flatMap(List::stream).toList();
  }

  private static List<CommandSpec> places() {
    return List.of(
        row("geoadd", -5, PlaceCommands::geoadd)
            .flags(WRITE, DENYOOM)
            .idempotentWhen(args -> !Bytes.containsWord(args, 2, "NX", "XX"))
            .keys(KeySpec.one("RW", "update"))
            .complexity("O(N) with N places, whatever is written")
            .summary("Adds places to a sorted set, or moves them."),
        row("geodist", -4, PlaceCommands::geodist)
            .flags(READONLY)
            .keys(READ)
            .complexity(PER_PLACE)
            .summary("Returns the distance between two places."),
        row("geohash", -2, PlaceCommands::geohash)
            .flags(READONLY)
            .keys(READ)
            .complexity(PER_PLACE)
            .summary("Returns the geohashes of places as text."),
        row("geopos", -2, PlaceCommands::geopos)
            .flags(READONLY)
            .keys(READ)
            .complexity(PER_PLACE)
            .summary("Returns longitudes and latitudes of places."));
  }

  private static List<CommandSpec> searches() {
    return List.of(
        row("geosearch", -7, SearchCommands.search(GeoForm.GEOSEARCH))
            .flags(READONLY)
            .keys(READ)
            .since("6.2.0")
            .complexity(PER_SEARCH)
            .summary("Finds the places in a circle or a box."),
        row("geosearchstore", -8, SearchCommands.search(GeoForm.GEOSEARCHSTORE))
            .flags(WRITE, DENYOOM)
            .idempotentWhen(args -> !Arrays.equals(args[1], args[2]))
            .keys(KeySpec.one("OW", "update"), KeySpec.at(2, "RO", "access"))
            .since("6.2.0")
            .complexity(PER_SEARCH)
            .summary("Stores the places in a circle or a box."));
  }

  private static List<CommandSpec> oldSearches() {
    return List.of(
        old("georadius", -6, GeoForm.GEORADIUS)
            .flags(WRITE, DENYOOM)
            .keys(storing(6))
            .movableKeys(arguments -> keyUses(arguments, 6))
            .deprecated("6.2.0", "`GEOSEARCH` and `GEOSEARCHSTORE` with the `BYRADIUS` argument")
            .summary("Finds, and may store, the places around a point."),
        old("georadius_ro", -6, GeoForm.GEORADIUS_RO)
            .flags(READONLY)
            .keys(READ)
            .since("3.2.10")
            .deprecated("6.2.0", "`GEOSEARCH` with the `BYRADIUS` argument")
            .summary("Finds the places around a point."),
        old("georadiusbymember", -5, GeoForm.GEORADIUSBYMEMBER)
            .flags(WRITE, DENYOOM)
            .keys(storing(5))
            .movableKeys(arguments -> keyUses(arguments, 5))
            .deprecated(
                "6.2.0",
                "`GEOSEARCH` and `GEOSEARCHSTORE` with the `BYRADIUS` and `FROMMEMBER` arguments")
            .summary("Finds, and may store, the places around another one."),
        old("georadiusbymember_ro", -5, GeoForm.GEORADIUSBYMEMBER_RO)
            .flags(READONLY)
            .keys(READ)
            .since("3.2.10")
            .deprecated("6.2.0", "`GEOSEARCH` with the `BYRADIUS` and `FROMMEMBER` arguments")
            .summary("Finds the places around another one."));
  }

  /** The key specifications of the source and of the STORE and STOREDIST targets. */
  private static KeySpec[] storing(int options) {
    return new KeySpec[] {READ, target("STORE", options), target("STOREDIST", options)};
  }

  private static KeySpec target(String word, int options) {
    return new KeySpec(
        Set.of("OW", "update"), new Keyword(word, options, true), new Range(0, 1, 0), null);
  }

  /**
   * The source and target keys. The last STORE or STOREDIST wins. The argument after either is
   * always a key, even if it is spelled like an option.
   */
  private static List<KeyUse> keyUses(byte[][] arguments, int options) {
    int target = 0;
    for (Arguments in = new Arguments(arguments, options); in.remaining() > 1; ) {
      switch (in.nextWord()) {
        case "STORE", "STOREDIST" -> target = in.skip(1);
        case "COUNT" -> in.skip(1);
        default -> {}
      }
    }
    KeyUse source = new KeyUse(1, READ.flags());
    return target == 0
        ? List.of(source)
        : List.of(source, new KeyUse(target, List.of("OW", "update")));
  }

  private static CommandSpec old(String name, int arity, GeoForm form) {
    return row(name, arity, SearchCommands.search(form)).complexity(PER_SEARCH);
  }

  private static CommandSpec row(String name, int arity, Handler handler) {
    return CommandSpec.named(name, arity, CommandGroup.GEO, handler).since("3.2.0");
  }
}
