package dev.rondo.compat.differential;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.Reply;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Sends the same steps to two servers, one after the other, and stops at the first difference.
 *
 * <p>Each sequence starts with empty databases, new connections and the settings that the servers
 * had at first. Not thread-safe.
 */
final class Lockstep implements AutoCloseable {

  /** What is shown in place of a reply that didn't come; never equal to one that did. */
  private static final char NO_REPLY = '?';

  private static final Reply CLOSED = Reply.line(NO_REPLY + " the connection was closed");
  private static final Reply SILENT = Reply.line(NO_REPLY + " no reply in time");
  private static final Duration REPLY_LIMIT = Duration.ofSeconds(30);
  private static final int MAX_SCAN_CALLS = 1_000;

  /** The settings that the grammar changes. */
  private static final List<String> SETTINGS =
      List.of("requirepass", "timeout", "maxmemory-policy", "proto-max-bulk-len");

  /** The commands that tell whether a script is known. */
  private static final Set<String> KNOWING_SCRIPTS = Set.of("EVALSHA", "EVALSHA_RO", "SCRIPT");

  private final Side reference;
  private final Side subject;
  private final Normalization normalization;

  /** Whether the sequence in progress cannot be compared any further. */
  private boolean refused;

  /** Whether the sequence in progress had a command that {@link #mayGrowUnnoticed}. */
  private boolean mayHaveGrown;

  /** Whether the sequence has sent FLUSHDB or FLUSHALL. */
  private boolean isFlushed;

  private long compared;

  Lockstep(RedisUnderTest reference, RedisUnderTest subject, Normalization normalization) {
    this.normalization = normalization;
    this.reference = new Side(reference);
    this.subject = new Side(subject);
    // a shared server has the keys, functions and scripts of other tests
    this.reference.cleanUp(Set.of("FUNCTION", "SCRIPT"));
    this.subject.cleanUp(Set.of("FUNCTION", "SCRIPT"));
  }

  /** A server, with a connection that is never part of a sequence, to clean up through. */
  private static final class Side implements AutoCloseable {
    final RedisUnderTest server;
    final RawClient control;
    final Map<String, String> settings = new HashMap<>();

    Side(RedisUnderTest server) {
      this.server = server;
      this.control = RawClient.connect(server.address(), REPLY_LIMIT);
      for (String setting : SETTINGS) {
        List<Reply> pair = control.call("CONFIG", "GET", setting).children();
        if (pair.size() == 2) {
          settings.put(setting, pair.get(1).string());
        }
      }
    }

    /**
     * Removes what a sequence left on the server.
     *
     * @param names of the sequence's commands
     */
    void cleanUp(Set<String> names) {
      if (names.contains("CONFIG")) {
        settings.forEach((name, value) -> control.call("CONFIG", "SET", name, value));
      }
      if (names.contains("FUNCTION")) {
        flush("FUNCTION", "FLUSH");
      }
      if (!Collections.disjoint(names, KNOWING_SCRIPTS)) {
        flush("SCRIPT", "FLUSH");
      }
      flush("FLUSHALL");
    }

    private void flush(String... command) {
      Reply flushed = control.call(command);
      if (flushed.isError()) {
        throw new IllegalStateException(server.name() + " can't be emptied: " + flushed);
      }
    }

    @Override
    public void close() {
      control.close();
    }
  }

  /** One of a sequence's connections, to both servers. */
  private static final class Link implements AutoCloseable {
    final RawClient reference;
    final RawClient subject;
    final List<Command> queued = new ArrayList<>();
    boolean inMulti;

    Link(RedisUnderTest reference, RedisUnderTest subject) {
      this.reference = RawClient.connect(reference.address(), REPLY_LIMIT);
      this.subject = RawClient.connect(subject.address(), REPLY_LIMIT);
    }

    void endTransaction() {
      inMulti = false;
      queued.clear();
    }

    @Override
    public void close() {
      reference.close();
      subject.close();
    }
  }

  /** How many pairs of replies were compared so far. */
  long compared() {
    return compared;
  }

  /** The first difference between the servers, if there is one. */
  Optional<Difference> run(List<Step> drawn) {
    List<Step> steps =
        drawn.stream()
            .filter(step -> step.commands().stream().noneMatch(normalization.version()::diverges))
            .toList();
    Set<String> names =
        steps.stream()
            .flatMap(step -> step.commands().stream())
            .map(Command::name)
            .collect(Collectors.toSet());
    Map<Integer, Link> links = new HashMap<>();
    refused = false;
    mayHaveGrown = false;
    isFlushed = false;
    try {
      for (int i = 0; i < steps.size(); i++) {
        Optional<Reply[]> replies = perform(steps.get(i), links);
        if (refused) {
          return Optional.empty();
        }
        if (replies.isPresent()) {
          return Optional.of(
              new Difference(
                  steps.subList(0, i + 1),
                  reference.server.name(),
                  replies.get()[0],
                  subject.server.name(),
                  replies.get()[1]));
        }
      }
      return Optional.empty();
    } finally {
      links.values().forEach(Link::close);
      reference.cleanUp(names);
      subject.cleanUp(names);
    }
  }

  /** Both replies when they differ, the reference's first. */
  private Optional<Reply[]> perform(Step step, Map<Integer, Link> links) {
    Link link =
        links.computeIfAbsent(step.connection(), _ -> new Link(reference.server, subject.server));
    if (link.inMulti
        && (!(step instanceof Step.Call)
            || normalization.version().breaksTransaction(step.commands().getFirst()))) {
      return Optional.empty();
    }
    Reply expected;
    Reply actual;
    if (step instanceof Step.FullScan scan) {
      expected = scanAll(link.reference, scan);
      actual = scanAll(link.subject, scan);
    } else {
      StringBuilder request = new StringBuilder();
      step.commands().forEach(command -> request.append(command.encode()));
      boolean sent = send(link.reference, request.toString());
      boolean sentToSubject = send(link.subject, request.toString());
      expected = sent ? read(link.reference) : CLOSED;
      actual = sentToSubject ? read(link.subject) : CLOSED;
    }
    Command last = step.commands().getLast();

    mayHaveGrown |= step.commands().stream().anyMatch(Lockstep::mayGrowUnnoticed);
    isFlushed |= step.commands().stream().anyMatch(command -> command.name().startsWith("FLUSH"));
    if (hasOtherEffects(last, link, actual)
        || mayBeAborted(last, expected, actual)
        || normalization.version().hasDiverged(expected)) {
      refused = true;
      return Optional.empty();
    }
    compared++;
    if (isDifferent(last, link, expected, actual)) {
      return Optional.of(new Reply[] {expected, actual});
    }
    return follow(step, link, expected, links);
  }

  /** Redis's WATCH misses a string that BITFIELD makes longer while it refuses all writes. */
  private static boolean mayGrowUnnoticed(Command command) {
    return command.name().equals("BITFIELD")
        && command.words().stream().anyMatch("FAIL"::equalsIgnoreCase);
  }

  /** In a cluster, a flush also touches the watched keys that do not exist. */
  private boolean mayBeAborted(Command command, Reply expected, Reply actual) {
    return (mayHaveGrown || (isFlushed && normalization.ofCluster()))
        && command.name().equals("EXEC")
        && actual.isNull()
        && !expected.isNull();
  }

  /** Whether the subject may have refused a transaction, or run it with other functions. */
  private boolean hasOtherEffects(Command command, Link link, Reply actual) {
    return link.inMulti
        && command.name().equals("EXEC")
        && (normalization.mayBeRefusal(actual) || normalization.mayUseOldLibraries(link.queued));
  }

  private boolean isDifferent(Command command, Link link, Reply expected, Reply actual) {
    boolean isTransaction = link.inMulti && command.name().equals("EXEC");
    return isTransaction
        ? !normalization.equivalentExec(link.queued, expected, actual)
        : !normalization.equivalent(command, expected, actual);
  }

  /** Keeps up with what the reply says about the connection's state. */
  private static Optional<Reply[]> follow(
      Step step, Link link, Reply reply, Map<Integer, Link> links) {
    Command command = step.commands().getFirst();
    if (reply.equals(Reply.line("+QUEUED"))) {
      link.queued.add(command);
      return Optional.empty();
    }
    boolean bare = command.words().size() == 1;
    switch (command.name()) {
      case "MULTI" -> link.inMulti |= !reply.isError();
      case "EXEC", "DISCARD" -> {
        // A rejected EXEC ends the transaction as well, and says so.
        if (bare || (reply.isError() && reply.string().startsWith("EXECABORT"))) {
          link.endTransaction();
        }
      }
      case "RESET" -> {
        if (!reply.isError()) {
          link.endTransaction();
        }
      }
      case "QUIT" -> {
        Reply expected = read(link.reference);
        Reply actual = read(link.subject);
        if (!expected.equals(actual)) {
          return Optional.of(new Reply[] {expected, actual});
        }
        link.close();
        links.remove(step.connection());
      }
      default -> {}
    }
    if (reply.equals(CLOSED)) {
      link.close();
      links.remove(step.connection());
    }
    return Optional.empty();
  }

  private static boolean send(RawClient client, String bytes) {
    try {
      client.sendRaw(bytes);
      return true;
    } catch (UncheckedIOException _) {
      return false; // The server closed the connection, which is then its answer.
    }
  }

  private static Reply read(RawClient client) {
    try {
      return client.read();
    } catch (UncheckedIOException e) {
      return e.getCause() instanceof SocketTimeoutException ? SILENT : CLOSED;
    } catch (IllegalStateException e) {
      return Reply.line(NO_REPLY + " " + e.getMessage());
    }
  }

  /** All keys of a scan as one sorted set, or the first reply that isn't a page of a scan. */
  private static Reply scanAll(RawClient client, Step.FullScan scan) {
    TreeSet<String> keys = new TreeSet<>();
    String cursor = "0";
    for (int calls = 0; calls < MAX_SCAN_CALLS; calls++) {
      if (!send(client, scan.from(cursor).encode())) {
        return CLOSED;
      }
      Reply page = read(client);
      if (page.children().size() != 2) {
        return page;
      }
      page.children().get(1).children().forEach(key -> keys.add(key.string()));
      cursor = page.children().get(0).string();
      if (cursor.equals("0")) {
        return new Reply('*', "", keys.stream().map(Reply::bulk).toList());
      }
    }
    return Reply.line(NO_REPLY + " the scan didn't end within " + MAX_SCAN_CALLS + " calls");
  }

  @Override
  public void close() {
    reference.close();
    subject.close();
  }
}
