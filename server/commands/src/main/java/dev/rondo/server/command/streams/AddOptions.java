package dev.rondo.server.command.streams;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.stream.StreamId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of XADD and XTRIM.
 *
 * @param trim how to trim the stream
 * @param create whether XADD creates a missing stream
 * @param id the id given to XADD; null to generate one
 * @param fieldsAndValues the arguments after options and id
 */
record AddOptions(
    Trim trim, boolean create, StreamIds.@Nullable Partial id, List<byte[]> fieldsAndValues) {
  /** Reads the options of XADD up to the id. */
  static AddOptions ofAdd(Invocation call) {
    return new Parser(call, true).parse();
  }

  /** Reads the options of XTRIM. */
  static AddOptions ofTrim(Invocation call) {
    return new Parser(call, false).parse();
  }

  private static final class Parser {
    private final boolean adds;
    private final Arguments in;
    private boolean create = true;
    private boolean trims;
    private boolean approximate;
    private long maxLength = -1;
    private StreamId minId = StreamId.MIN;
    private boolean limited;
    private long limit;
    private @Nullable References references;

    Parser(Invocation call, boolean adds) {
      this.adds = adds;
      this.in = new Arguments(call.arguments(), 2);
    }

    AddOptions parse() {
      StreamIds.Partial id = null;
      while (id == null && in.hasNext() && !(adds && in.take("*"))) {
        References named = references == null ? in.take(References.values()) : null;
        if (named != null) {
          references = named;
        } else if (in.take("MAXLEN", 1)) {
          beginTrim();
          maxLength = Numbers.atLeast(0, in.nextLong(), "ERR The MAXLEN argument must be >= 0.");
        } else if (in.take("MINID", 1)) {
          beginTrim();
          minId = StreamIds.parse(in.next());
        } else if (in.take("LIMIT", 1)) {
          limited = true;
          limit = Numbers.atLeast(0, in.nextLong(), "ERR The LIMIT argument must be >= 0.");
        } else if (adds && in.take("NOMKSTREAM")) {
          create = false;
        } else {
          Arguments.require(adds);
          id = StreamIds.parsePartial(in.next());
        }
      }
      return new AddOptions(trim(), create, id, in.rest());
    }

    private void beginTrim() {
      if (trims) {
        throw syntaxError("MAXLEN and MINID options at the same time are not compatible");
      }
      trims = true;
      approximate = in.take("~", 1);
      var _ = approximate || in.take("=", 1);
    }

    private Trim trim() {
      if (!trims && limit > 0) {
        throw syntaxError("LIMIT cannot be used without specifying a trimming strategy");
      }
      if (!adds && !trims) {
        throw syntaxError("XTRIM must be called with a trimming strategy");
      }
      if (limited && !approximate) {
        throw syntaxError("LIMIT cannot be used without the special ~ option");
      }
      return trims
          ? new Trim(
              maxLength,
              minId,
              approximate,
              limited ? limit : Trim.DEFAULT_LIMIT,
              references == null ? References.KEEPREF : references)
          : Trim.NOTHING;
    }

    private static CommandException syntaxError(String why) {
      return CommandException.refusal("ERR syntax error, " + why);
    }
  }
}
