package dev.rondo.server.command.streams;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.text.Numbers;
import dev.rondo.storage.stream.StreamId;
import org.jspecify.annotations.Nullable;

/**
 * The options of XADD and XTRIM.
 *
 * @param trim how to trim the stream
 * @param create whether XADD creates a missing stream
 * @param id the id given to XADD; null to generate one
 * @param next the position of the first argument after options and id
 */
record AddOptions(Trim trim, boolean create, StreamIds.@Nullable Partial id, int next) {
  /** Reads the options of XADD up to the id. */
  static AddOptions ofAdd(Invocation call) {
    return new Parser(call, true).parse();
  }

  /** Reads the options of XTRIM. */
  static AddOptions ofTrim(Invocation call) {
    return new Parser(call, false).parse();
  }

  private static final class Parser {
    private final Invocation call;
    private final boolean adds;
    private int at = 2;
    private boolean create = true;
    private boolean trims;
    private boolean approximate;
    private long maxLength = -1;
    private StreamId minId = StreamId.MIN;
    private boolean limited;
    private long limit;
    private @Nullable References references;

    Parser(Invocation call, boolean adds) {
      this.call = call;
      this.adds = adds;
    }

    AddOptions parse() {
      StreamIds.Partial id = null;
      for (; at < call.argumentCount(); at++) {
        boolean more = at + 1 < call.argumentCount();
        if (adds && call.argumentIs(at, "*")) {
          break;
        } else if (call.argumentIs(at, "MAXLEN") && more) {
          beginTrim();
          maxLength = natural("MAXLEN");
        } else if (call.argumentIs(at, "MINID") && more) {
          beginTrim();
          minId = StreamIds.parse(call.argument(++at));
        } else if (call.argumentIs(at, "LIMIT") && more) {
          limited = true;
          limit = natural("LIMIT");
        } else if (references == null && References.at(call, at) != null) {
          call.usesNewOption();
          references = References.at(call, at);
        } else if (adds && call.argumentIs(at, "NOMKSTREAM")) {
          create = false;
        } else if (adds) {
          id = StreamIds.parsePartial(call.argument(at));
          break;
        } else {
          throw CommandException.syntaxError();
        }
      }
      return new AddOptions(trim(), create, id, at + 1);
    }

    private void beginTrim() {
      if (trims) {
        throw syntaxError("MAXLEN and MINID options at the same time are not compatible");
      }
      trims = true;
      boolean more = at + 2 < call.argumentCount();
      approximate = more && call.argumentIs(at + 1, "~");
      if (approximate || (more && call.argumentIs(at + 1, "="))) {
        at++;
      }
    }

    private long natural(String option) {
      long value = Numbers.parseLong(call.argument(++at));
      if (value < 0) {
        throw new CommandException("ERR The " + option + " argument must be >= 0.");
      }
      return value;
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
      return new CommandException("ERR syntax error, " + why);
    }
  }
}
