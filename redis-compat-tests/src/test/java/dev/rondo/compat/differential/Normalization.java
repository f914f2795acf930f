package dev.rondo.compat.differential;

import dev.rondo.compat.support.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Says which replies may differ from Redis's, and why. {@link VersionDifferences} has the rules
 * that concern only some versions of Redis.
 *
 * <p>Replies whose bytes are equal never come here. For others, each rule that applies to the
 * command says whether they still mean the same.
 */
final class Normalization {

  private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?(e[+-]\\d+)?");

  private static final long TOLERANCE_MILLIS = 5_000;
  private static final Set<String> COMPARED_CLIENT_FIELDS =
      Set.of("name", "flags", "db", "sub", "psub", "multi", "cmd", "user", "resp", "redir");

  /** The encodings of hashes, sets, sorted sets and lists. */
  private static final List<Set<String>> COLLECTION_ENCODINGS =
      List.of(
          Set.of("listpack", "listpackex", "hashtable"),
          Set.of("intset", "listpack", "hashtable"),
          Set.of("listpack", "skiplist"),
          Set.of("listpack", "quicklist"));

  /**
   * A permitted difference.
   *
   * @param reason why it is permitted, fit to be quoted in the documentation
   * @param applies the commands it is about
   * @param equivalent whether two different replies mean the same
   */
  record Rule(String reason, Predicate<Command> applies, BiPredicate<Reply, Reply> equivalent) {}

  private static final List<Rule> RULES =
      List.of(
          rule(
              "Two servers read their clocks at different moments: a time to live or a moment of"
                  + " expiry may be some milliseconds, and so a second, apart.",
              names("TTL", "EXPIRETIME"),
              within(TOLERANCE_MILLIS / 1000)),
          rule(
              "As above, in milliseconds.",
              names("PTTL", "PEXPIRETIME", "LASTSAVE"),
              within(TOLERANCE_MILLIS)),
          rule(
              "As above, for each field.",
              names("HTTL", "HEXPIRETIME"),
              each(within(TOLERANCE_MILLIS / 1000))),
          rule(
              "As above, in milliseconds.",
              names("HPTTL", "HPEXPIRETIME"),
              each(within(TOLERANCE_MILLIS))),
          rule(
              "Redis's clock for idle times ticks coarsely, and small integers share one object.",
              words("OBJECT", "IDLETIME"),
              (a, b) -> isNatural(a) && isNatural(b)),
          rule(
              "Rondo derives the encoding it tells of a string from the value alone; Redis tells"
                  + " how the value came about.",
              words("OBJECT", "ENCODING"),
              (a, b) -> isStringEncoding(a) && isStringEncoding(b)),
          rule(
              "As above, of a collection; moreover Redis 7.2 has more encodings than 7.0.",
              words("OBJECT", "ENCODING"),
              Normalization::areEncodingsOfOneType),
          rule(
              "As above: a small integer is a shared object, whose count of references is no"
                  + " count.",
              words("OBJECT", "REFCOUNT"),
              (a, b) -> isPositive(a) && isPositive(b)),
          rule(
              "The time is whatever the server's clock says.",
              names("TIME"),
              (a, b) -> isPairOfNumbers(a) && isPairOfNumbers(b)),
          rule(
              "Each server numbers its clients by itself.",
              words("CLIENT", "ID"),
              (a, b) -> isPositive(a) && isPositive(b)),
          rule(
              "CLIENT LIST and CLIENT INFO describe addresses, ages, buffers and versions that are"
                  + " the server's own; names, flags, database, queued commands, protocol and user"
                  + " are compared.",
              words("CLIENT", "INFO"),
              same(Normalization::clientFields)),
          rule(
              "RESET leaves NO-EVICT on before Redis 7.2.",
              words("CLIENT", "INFO"),
              same(reply -> withoutNoEvict(clientFields(reply)))),
          rule(
              "As for CLIENT INFO; moreover connections may still be closing.",
              words("CLIENT", "LIST"),
              (a, b) -> a.type() == b.type() && !a.isError() && !a.isNull() && !b.isNull()),
          rule(
              "HELLO tells the server's version and the client's number.",
              names("HELLO"),
              same(reply -> withoutPairs(reply, Set.of("version", "id")))),
          rule("A random key is any key.", names("RANDOMKEY"), Normalization::areBulks),
          rule(
              "Keys, settings and commands come in no particular order.",
              names("KEYS").or(words("COMMAND", "LIST")),
              same(Normalization::sorted)),
          rule(
              "Settings come in no particular order.",
              words("CONFIG", "GET"),
              same(Normalization::sortedPairs)),
          rule(
              "What one SCAN call returns, and its cursor, depend on the server's own order of"
                  + " keys; whole scans are compared as sets.",
              names("SCAN"),
              (a, b) -> isScanPage(a) && isScanPage(b)),
          rule(
              "A small collection is scanned in one page, in the server's own order.",
              names("HSCAN", "SSCAN", "ZSCAN"),
              same(Normalization::sortedPage)),
          rule(
              "Redis walks through a small collection page by page if an element is long, and before 7.2"
                  + " through any set.",
              names("SSCAN", "HSCAN"),
              (a, b) -> isScanPage(a) && isScanPage(b) && !isWholeScan(a)),
          rule(
              "If an element is long, Redis returns only a part for a cursor other than 0.",
              names("SSCAN", "HSCAN", "ZSCAN").and(command -> command.word(2).matches("[1-9]\\d*")),
              (a, b) -> isScanPage(a) && isScanPage(b)),
          rule(
              "Members and fields come in the server's own order.",
              names("SMEMBERS", "SINTER", "SUNION", "SDIFF", "SPOP", "HKEYS", "HVALS"),
              same(Normalization::sortedIfAggregate)),
          rule("As above, with their values.", names("HGETALL"), same(Normalization::sortedPairs)),
          rule(
              "Redis takes numbers to sort for none after any command met a number that was too"
                  + " large for a double.",
              names("SORT", "SORT_RO"),
              (redis, _) ->
                  redis.isError() && redis.string().contains("can't be converted into double")),
          rule(
              "With ALPHA, Redis compares only up to a zero byte, and items that are equal so far"
                  + " come in any order.",
              names("SORT", "SORT_RO"),
              same(reply -> reply.mapChildren(Normalization::upToZeroByte))),
          rule(
              "A count of -1 gives any one member.",
              names("ZRANDMEMBER", "SRANDMEMBER", "HRANDFIELD")
                  .and(command -> command.word(2).equals("-1")),
              each(Normalization::areBulks)),
          rule(
              "A set that is not sorted comes in the server's own order.",
              Normalization::keepsOrder,
              (a, b) ->
                  a.type() == '*' && b.type() == '*' && a.children().size() == b.children().size()),
          rule(
              "A random member is any member, and all members come in any order.",
              names("ZRANDMEMBER", "SRANDMEMBER", "HRANDFIELD"),
              (a, b) -> areBulks(a, b) || sorted(a).equals(sorted(b))),
          rule(
              "A dump carries the version of the format, and a string in it may be packed or not;"
                  + " the string itself is compared.",
              names("DUMP"),
              (a, b) -> dumped(a).equals(dumped(b)) && !dumped(a).startsWith("-")),
          rule(
              "As above: a collection is written in one of several encodings; its type is"
                  + " compared.",
              names("DUMP"),
              Normalization::areDumpsOfOneType),
          rule(
              "How long an entry has been pending is counted from each server's own clock.",
              names("XPENDING").or(Normalization::claims),
              same(Streams::withoutTimes)),
          rule(
              "As above; moreover Redis 7.2 tells one time more of consumers, which exist there from"
                  + " when they first ask, and trees are Redis's own.",
              names("XINFO"),
              same(Streams::withoutTimes)),
          rule(
              "As above: whoever asked for something is a consumer already since Redis 7.2.",
              words("XGROUP", "CREATECONSUMER"),
              (a, b) -> isNatural(a) && isNatural(b)),
          rule(
              "Libraries, their functions and flags come in no particular order.",
              words("FUNCTION", "LIST"),
              same(Normalization::sortedThroughout)),
          rule(
              "Each version of Redis has its own number of commands.",
              words("COMMAND", "COUNT"),
              (a, b) -> isPositive(a) && isPositive(b)),
          rule(
              "The flags, categories and subcommands of a command are sets. Rondo adds to CONFIG.",
              words("COMMAND", "INFO"),
              same(reply -> reply.mapChildren(Normalization::commandInfo))),
          rule(
              "As above: the list of all commands is the server's own.",
              Normalization::asksForAllCommands,
              (a, b) -> a.type() == b.type() && a.isAggregate()),
          rule(
              "Versions of Redis word their documentation differently; which commands are"
                  + " documented, their group and since when there are is compared.",
              words("COMMAND", "DOCS"),
              same(Normalization::documentedCommands)));

  private static final List<Rule> CLUSTER_RULES =
      List.of(
          rule(
              "A cluster says that it is one.",
              names("HELLO"),
              same(reply -> withoutPairs(reply, Set.of("version", "id", "mode")))),
          rule(
              "Clients send changes of libraries to every node, so each node accepts the same change"
                  + " once.",
              command ->
                  command.name().equals("FUNCTION")
                      && command.words().size() > 1
                      && Set.of("LOAD", "DELETE", "RESTORE").contains(command.word(1)),
              (redis, rondo) -> redis.isError() && !rondo.isError()),
          rule(
              "A cluster has replicas to count, the server it is compared with has none.",
              names("WAIT"),
              (a, b) -> isNatural(a) && isNatural(b)));

  /** For a subject that is one node. */
  static final Normalization OF_ONE_NODE = new Normalization(RULES, false);

  /** For a subject of several nodes. */
  static final Normalization OF_CLUSTER =
      new Normalization(Stream.concat(RULES.stream(), CLUSTER_RULES.stream()).toList(), true);

  private final List<Rule> rules;
  private final boolean ofCluster;
  private final VersionDifferences version;

  private Normalization(List<Rule> rules, boolean ofCluster) {
    this(rules, ofCluster, new VersionDifferences(7.0));
  }

  private Normalization(List<Rule> rules, boolean ofCluster, VersionDifferences version) {
    this.rules = rules;
    this.ofCluster = ofCluster;
    this.version = version;
  }

  /** These rules, and those for a reference of this version. */
  Normalization against(double redisVersion) {
    VersionDifferences other = new VersionDifferences(redisVersion);
    return new Normalization(
        Stream.concat(rules.stream(), other.rules().stream()).toList(), ofCluster, other);
  }

  /** What cannot be compared with the reference's version. */
  VersionDifferences version() {
    return version;
  }

  /**
   * Whether the subject may refuse a transaction with this reply: no node of a cluster can empty a
   * database inside one. What one refuses and the other does cannot be compared any further.
   */
  boolean mayBeRefusal(Reply subject) {
    return ofCluster
        && subject.isError()
        && subject.string().matches("EXECABORT .*: FLUSH(DB|ALL) in a transaction .*");
  }

  /**
   * Whether a transaction calls a function with keys after it has changed the libraries. A cluster
   * then uses those from before the transaction; see COMPATIBILITY.md.
   */
  boolean mayUseOldLibraries(List<Command> queued) {
    return ofCluster
        && queued.stream()
            .dropWhile(command -> !changesLibraries(command))
            .anyMatch(
                command -> command.name().startsWith("FCALL") && !command.word(2).equals("0"));
  }

  private static boolean changesLibraries(Command command) {
    return command.name().equals("FUNCTION")
        && command.word(1).matches("LOAD|DELETE|FLUSH|RESTORE");
  }

  boolean ofCluster() {
    return ofCluster;
  }

  /** Whether no rule is about a command, so that its replies have to be equal byte for byte. */
  boolean isExact(Command command) {
    return rules.stream().noneMatch(rule -> rule.applies().test(command));
  }

  /** Whether the two servers' replies to a command mean the same. */
  boolean equivalent(Command command, Reply reference, Reply subject) {
    return command.name().matches("Z.*|EVAL.*|FCALL.*")
        ? meanTheSame(command, withSameNumbers(reference), withSameNumbers(subject))
        : meanTheSame(command, reference, subject);
  }

  /** Redis 7.2 writes a score with as few digits as it needs, 7.0 with up to 17. */
  private static Reply withSameNumbers(Reply reply) {
    if (reply.isAggregate() && !reply.isNull()) {
      return reply.mapChildren(Normalization::withSameNumbers);
    }
    boolean isText = reply.type() == '$' || reply.type() == ',';
    return isText && !reply.isNull() && NUMBER.matcher(reply.string()).matches()
        ? reply.withText(Double.toString(Double.parseDouble(reply.string())))
        : reply;
  }

  private boolean meanTheSame(Command command, Reply reference, Reply subject) {
    return reference.equals(subject)
        || rules.stream()
            .filter(rule -> rule.applies().test(command))
            .anyMatch(rule -> rule.equivalent().test(reference, subject));
  }

  /** The same for EXEC, whose reply holds one for each command that was queued. */
  boolean equivalentExec(List<Command> queued, Reply reference, Reply subject) {
    if (reference.equals(subject)) {
      return true;
    }
    int size = reference.children().size();
    if (reference.type() != subject.type()
        || reference.isNull()
        || subject.isNull()
        || size != queued.size()
        || size != subject.children().size()) {
      return false;
    }
    for (int i = 0; i < size; i++) {
      if (!equivalent(queued.get(i), reference.children().get(i), subject.children().get(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean asksForAllCommands(Command command) {
    int words = command.words().size();
    return command.name().equals("COMMAND")
        && (words == 1 || (words == 2 && Set.of("INFO", "DOCS", "LIST").contains(command.word(1))));
  }

  private static boolean claims(Command command) {
    return command.name().equals("XREADGROUP") && command.words().contains("CLAIM");
  }

  private static BiPredicate<Reply, Reply> each(BiPredicate<Reply, Reply> equivalent) {
    return (a, b) ->
        a.type() == '*'
            && b.type() == '*'
            && a.children().size() == b.children().size()
            && IntStream.range(0, a.children().size())
                .allMatch(i ->
                    a.children().get(i).equals(b.children().get(i))
                        || equivalent.test(a.children().get(i), b.children().get(i)));
  }

  private static Reply upToZeroByte(Reply item) {
    int zero = item.type() == '$' && !item.isNull() ? item.string().indexOf(0) : -1;
    return zero < 0 ? item : item.withText(item.string().substring(0, zero));
  }

  private static boolean keepsOrder(Command command) {
    List<String> words = command.words();
    if (!command.name().startsWith("SORT")) {
      return false;
    }
    for (int i = 2; i + 1 < words.size(); i++) {
      if (words.get(i).equalsIgnoreCase("BY") && !words.get(i + 1).contains("*")) {
        return true;
      }
    }
    return false;
  }

  static Rule rule(
      String reason, Predicate<Command> applies, BiPredicate<Reply, Reply> equivalent) {
    return new Rule(reason, applies, equivalent);
  }

  static Predicate<Command> names(String... names) {
    Set<String> all = Set.of(names);
    return command -> all.contains(command.name());
  }

  static Predicate<Command> words(String... words) {
    return command -> command.startsWith(words);
  }

  static BiPredicate<Reply, Reply> same(UnaryOperator<Reply> simplify) {
    return (a, b) -> simplify.apply(a).equals(simplify.apply(b));
  }

  private static BiPredicate<Reply, Reply> within(long tolerance) {
    return (a, b) ->
        isNatural(a) && isNatural(b) && Math.abs(a.integer() - b.integer()) <= tolerance;
  }

  private static boolean isStringEncoding(Reply reply) {
    return reply.type() == '$' && Set.of("int", "embstr", "raw").contains(reply.text() + "");
  }

  private static boolean isNatural(Reply reply) {
    return reply.type() == ':' && reply.integer() >= 0;
  }

  private static boolean isPositive(Reply reply) {
    return reply.type() == ':' && reply.integer() > 0;
  }

  private static boolean isPairOfNumbers(Reply reply) {
    return reply.children().size() == 2
        && reply.children().stream().allMatch(part -> part.string().matches("\\d+"));
  }

  private static boolean isScanPage(Reply reply) {
    return reply.children().size() == 2
        && reply
            .children()
            .get(0)
            .string()
            .matches("\\d+(\\.0)?") // that of ZSCAN was taken for a score
        && reply.children().get(1).type() == '*';
  }

  private static boolean areBulks(Reply a, Reply b) {
    return a.type() == '$' && b.type() == '$' && !a.isNull() && !b.isNull();
  }

  private static Reply sortedIfAggregate(Reply reply) {
    return reply.isAggregate() && !reply.isNull() ? sorted(reply) : reply;
  }

  private static boolean isWholeScan(Reply reply) {
    return reply.children().getFirst().string().equals("0");
  }

  private static boolean areEncodingsOfOneType(Reply a, Reply b) {
    return areBulks(a, b)
        && COLLECTION_ENCODINGS.stream()
            .anyMatch(ofType -> ofType.contains(a.string()) && ofType.contains(b.string()));
  }

  private static boolean areDumpsOfOneType(Reply a, Reply b) {
    return areBulks(a, b)
        && DumpPayload.collectionType(a.string()).isPresent()
        && DumpPayload.collectionType(a.string()).equals(DumpPayload.collectionType(b.string()));
  }

  private static Reply sortedPage(Reply reply) {
    return reply.type() == '*' && isScanPage(reply)
        ? reply.mapChildren(part -> part.isAggregate() ? sorted(part) : part)
        : reply;
  }

  private static Reply sorted(Reply reply) {
    return reply.withChildren(
        reply.children().stream().sorted(Comparator.comparing(Reply::encode)).toList());
  }

  private static Reply sortedThroughout(Reply reply) {
    return reply.isAggregate() && !reply.isNull()
        ? sorted(reply.mapChildren(Normalization::sortedThroughout))
        : reply;
  }

  /** The pairs of a map, or of RESP2's flat array for one, by key. */
  private static Map<String, Reply> pairs(Reply reply) {
    Map<String, Reply> pairs = new TreeMap<>();
    List<Reply> parts = reply.children();
    for (int i = 0; i + 1 < parts.size(); i += 2) {
      pairs.put(parts.get(i).string(), parts.get(i + 1));
    }
    return pairs;
  }

  private static Reply fromPairs(Reply original, Map<String, Reply> pairs) {
    List<Reply> parts = new ArrayList<>();
    pairs.forEach((key, value) -> parts.addAll(List.of(Reply.bulk(key), value)));
    return original.withChildren(parts);
  }

  private static Reply sortedPairs(Reply reply) {
    return reply.isAggregate() && !reply.isNull() ? fromPairs(reply, pairs(reply)) : reply;
  }

  static Reply withoutPairs(Reply reply, Set<String> keys) {
    if (!reply.isAggregate()) {
      return reply;
    }
    Map<String, Reply> pairs = pairs(reply);
    keys.forEach(key -> pairs.computeIfPresent(key, (_, _) -> Reply.bulk("left out")));
    return fromPairs(reply, pairs);
  }

  private static Reply clientFields(Reply reply) {
    if (reply.isError() || reply.isNull() || reply.isAggregate()) {
      return reply;
    }
    List<String> compared =
        List.of(reply.string().strip().split(" ")).stream()
            .filter(field -> COMPARED_CLIENT_FIELDS.contains(field.replaceFirst("=.*", "")))
            .sorted()
            .toList();
    return reply.withText(String.join(" ", compared));
  }

  private static Reply withoutNoEvict(Reply fields) {
    return fields.isError() || fields.isNull() || fields.isAggregate()
        ? fields
        : fields.withText(
            fields
                .string()
                .replaceAll("(flags=\\w*)e\\b", "$1")
                .replaceAll("flags=N?(?!\\w)", "flags=N"));
  }

  private static String dumped(Reply reply) {
    return reply.type() == '$' && !reply.isNull()
        ? DumpPayload.decode(reply.string()).map(value -> "+" + value).orElse("-undecodable")
        : "-" + reply;
  }

  /**
   * Of one command: name, arity, flags, three key positions, categories, tips, keys, subcommands.
   */
  private static Reply commandInfo(Reply info) {
    List<Reply> parts = new ArrayList<>(info.children());
    if (parts.size() == 10) {
      parts.set(2, sorted(parts.get(2)));
      parts.set(6, sorted(parts.get(6)));
      parts.set(9, sorted(subcommandsOfRedis(parts.get(9))));
    }
    return info.withChildren(parts);
  }

  private static Reply subcommandsOfRedis(Reply subcommands) {
    Set<String> own = Set.of("config|check", "config|share", "config|shared", "config|unshare");
    return subcommands.withChildren(
        subcommands.children().stream()
            .filter(info -> !own.contains(info.children().getFirst().string()))
            .map(Normalization::commandInfo)
            .toList());
  }

  private static Reply documentedCommands(Reply reply) {
    if (!reply.isAggregate()) {
      return reply;
    }
    Map<String, Reply> commands = pairs(reply);
    commands.replaceAll((_, docs) -> fromPairs(docs, onlySinceAndGroup(pairs(docs))));
    return fromPairs(reply, commands);
  }

  private static Map<String, Reply> onlySinceAndGroup(Map<String, Reply> docs) {
    docs.keySet().retainAll(Set.of("since", "group"));
    return docs;
  }
}
