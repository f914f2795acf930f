package dev.rondo.server.tools.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The requests of an application. Every key begins with a prefix. */
public abstract sealed class Workload permits SessionWorkload, WebWorkload {
  private static final int NOISE_BYTES = 8 << 20;

  /** The mixes, which {@code docs/operating/BENCH.md} describes. */
  public enum Mix {
    STRINGS,
    HASHES,
    GROWING,
    CHURN,
    EXPRESS,
    SPRING,
    SPRING_INDEXED,
    LOGIN,
    PHP,
    LIMITER,
    TIMELINE,
    POST,
    LIKE,
    PRESENCE,
    COUNTER,
    PAGE;

    /** Whether it belongs to {@link WebWorkload}. */
    public boolean isWeb() {
      return compareTo(EXPRESS) >= 0;
    }

    /** The name on the command line. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static Optional<Mix> labelled(String label) {
      return Arrays.stream(values()).filter(mix -> mix.label().equals(label)).findAny();
    }
  }

  final Mix mix;
  final String prefix;
  final int sessions;
  final RandomGenerator random;
  final Versions versions;

  private final byte[] noise = new byte[NOISE_BYTES];

  Workload(Mix mix, String prefix, int sessions, RandomGenerator random) {
    this.mix = mix;
    this.prefix = prefix;
    this.sessions = sessions;
    this.random = random;
    this.versions = new Versions(isChecked() ? sessions : 0, random.nextLong());
    random.nextBytes(noise);
  }

  /** A mix with sessions of 2,000 random bytes. */
  public static Workload of(Mix mix, String prefix, int sessions, RandomGenerator random) {
    return mix.isWeb()
        ? new WebWorkload(mix, prefix, sessions, random, InstantSource.system())
        : new SessionWorkload(mix, prefix, sessions, 2000, false, 86_400, random);
  }

  /** The passes that create the data; each must end before the next begins. */
  abstract List<Iterator<Request>> fill();

  abstract Request next();

  /** An estimate of the memory that an unanswered request takes. */
  abstract int requestBytes();

  /** Whether lost writes are detected. */
  final boolean isChecked() {
    return mix == Mix.STRINGS;
  }

  /** A read of each session that was updated after the fill. */
  Iterator<Request> readBack() {
    return Collections.emptyIterator();
  }

  int updatedSessions() {
    return 0;
  }

  /** Whether the next request must follow the previous one on its connection. */
  boolean isInVisit() {
    return false;
  }

  /** A read that makes a client connect before the measurement. */
  final Request probe(int client) {
    return new Request(true, bytes("EXISTS"), bytes(prefix + client));
  }

  /** Returns incompressible bytes. */
  final byte[] value(int length) {
    int from = random.nextInt(NOISE_BYTES - length);
    return Arrays.copyOfRange(noise, from, from + length);
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
