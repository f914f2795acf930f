package dev.rondo.server.command.hashes;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.RandomElements;
import dev.rondo.server.command.TypeChecks;
import dev.rondo.server.command.replies.LongReply;
import dev.rondo.server.command.scan.ElementScan;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import java.time.InstantSource;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/** The read-only commands on hashes. */
final class HashReads {
  private final InstantSource clock;
  private final RandomGenerator random;

  HashReads(InstantSource clock, RandomGenerator random) {
    this.clock = clock;
    this.random = random;
  }

  /** HGET key field. */
  void hget(Invocation call) {
    byte[] field = call.argument(2);
    read(call, (hash, out) -> hash.writeValue(field, out));
  }

  /** HMGET key field [field ...]. */
  void hmget(Invocation call) {
    read(
        call,
        (hash, out) -> {
          out.array(call.argumentCount() - 2);
          for (int i = 2; i < call.argumentCount(); i++) {
            hash.writeValue(call.argument(i), out);
          }
        });
  }

  /** HEXISTS key field. */
  void hexists(Invocation call) {
    byte[] field = call.argument(2);
    read(call, (hash, out) -> out.integer(hash.contains(field) ? 1 : 0));
  }

  /** HSTRLEN key field. */
  void hstrlen(Invocation call) {
    byte[] field = call.argument(2);
    read(
        call,
        (hash, out) -> {
          byte[] stored = hash.stored(field);
          out.integer(stored == null ? 0 : HashFields.length(stored));
        });
  }

  /** HLEN key. */
  void hlen(Invocation call) {
    read(call, (hash, out) -> out.integer(hash.size()));
  }

  /** HGETALL key. */
  void hgetall(Invocation call) {
    readAll(call, true, true);
  }

  /** HKEYS key. */
  void hkeys(Invocation call) {
    readAll(call, true, false);
  }

  /** HVALS key. */
  void hvals(Invocation call) {
    readAll(call, false, true);
  }

  private void readAll(Invocation call, boolean fields, boolean values) {
    call.readLong(
        call.key(1),
        entry -> {
          Hash hash = Hash.of(entry, clock.millis());
          int size = hash.size();
          return LongReply.of(
              fields && values ? out -> out.map(size) : out -> out.array(size),
              size,
              (out, i) -> {
                if (fields) {
                  out.bulk(hash.field(i));
                }
                if (values) {
                  hash.writeValue(i, out);
                }
              });
        });
  }

  /** HRANDFIELD key [count [WITHVALUES]]. */
  void hrandfield(Invocation call) {
    RandomGenerator draws = new SplittableRandom(random.nextLong());
    if (call.argumentCount() == 2) {
      read(call, (hash, out) -> writeOne(hash, draws, out));
      return;
    }
    long count = Numbers.parseNegatable(call.argument(2));
    boolean withValues = RandomElements.asPairs(call.arguments(), count, "WITHVALUES");
    read(
        call,
        (hash, out) ->
            writeSome(
                hash,
                RandomElements.draw(count, hash.size(), hash.weightBytes(), draws),
                withValues,
                out));
  }

  private static void writeOne(Hash hash, RandomGenerator draws, ReplyWriter out) {
    if (hash.size() == 0) {
      out.nil();
    } else {
      out.bulk(hash.field(draws.nextInt(hash.size())));
    }
  }

  private static void writeSome(Hash hash, int[] drawn, boolean withValues, ReplyWriter out) {
    if (!withValues) {
      out.array(drawn.length);
      for (int i : drawn) {
        out.bulk(hash.field(i));
      }
      return;
    }
    boolean inPairs = out.version() == RespVersion.RESP3;
    out.array(inPairs ? drawn.length : 2 * drawn.length);
    for (int i : drawn) {
      if (inPairs) {
        out.array(2);
      }
      out.bulk(hash.field(i));
      hash.writeValue(i, out);
    }
  }

  /** HSCAN key cursor [MATCH pattern] [COUNT count] [NOVALUES]. */
  void hscan(Invocation call) {
    long cursor = ElementScan.cursor(call);
    call.read(
        call.key(1),
        (entry, out) -> {
          MapElements elements = TypeChecks.collectionOrNull(entry, DataType.HASH);
          if (elements == null) {
            ElementScan.writeEmpty(out);
            return;
          }
          Hash hash = Hash.of(entry, clock.millis());
          ElementScan scan = ElementScan.ofHash(elements, cursor, call.arguments(), hash::isLive);
          scan.writeHeader(out, scan.withValues() ? 2 : 1);
          for (int place : scan.places()) {
            out.bulk(elements.key(place));
            if (scan.withValues()) {
              Hash.writeStored(elements.value(place), out);
            }
          }
        });
  }

  private void read(Invocation call, BiConsumer<Hash, ReplyWriter> reply) {
    call.read(call.key(1), (entry, out) -> reply.accept(Hash.of(entry, clock.millis()), out));
  }
}
