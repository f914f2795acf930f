package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.SERVER;

import dev.rondo.cluster.async.Completions;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.acl.AccessLog;
import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.Categories;
import dev.rondo.server.acl.RuleException;
import dev.rondo.server.acl.Selector;
import dev.rondo.server.acl.Sharing;
import dev.rondo.server.acl.User;
import dev.rondo.server.acl.UserFile;
import dev.rondo.server.acl.Users;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.access.AccessControl;
import dev.rondo.server.command.access.Denial;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.redis.syntax.Numbers;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Declares ACL: shows and changes the users. */
public final class AclCommands {
  private static final int SUBJECT = 2;
  private static final int DEFAULT_LOG_ENTRIES = 10;
  private static final int DEFAULT_PASSWORD_BITS = 256;
  private static final int MAX_PASSWORD_BITS = 4096;
  private static final int BITS_PER_DIGIT = 4;
  private static final double MILLIS_PER_SECOND = 1000;
  private static final String EVERY_USER = "O(N) with N users";
  private static final String NO_FILE =
      "ERR This Redis instance is not configured to use an ACL file. You may want to specify users"
          + " via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you have a"
          + " Redis configuration file set) in order to store users in the Redis configuration.";

  private static final Handler HELP =
      HelpReply.of(
          "ACL",
          "CAT [<category>]",
          "    List all commands that belong to <category>, or all command categories",
          "    when no category is specified.",
          "DELUSER <username> [<username> ...]",
          "    Delete a list of users.",
          "DRYRUN <username> <command> [<arg> ...]",
          "    Returns whether the user can execute the given command without executing the command.",
          "GETUSER <username>",
          "    Get the user's details.",
          "GENPASS [<bits>]",
          "    Generate a secure 256-bit user password. The optional `bits` argument can",
          "    be used to specify a different size.",
          "LIST",
          "    Show users details in config file format.",
          "LOAD",
          "    Reload users from the ACL file.",
          "LOG [<count> | RESET]",
          "    Show the ACL log entries.",
          "SAVE",
          "    Save the current config to the ACL file.",
          "SETUSER <username> <attribute> [<attribute> ...]",
          "    Create or modify a user with the specified attributes.",
          "USERS",
          "    List all the registered usernames.",
          "WHOAMI",
          "    Return the current connection username.");

  private final Users users;
  private final Sharing sharing;
  private final @Nullable UserFile file;
  private final AccessLog log;
  private final Background background;
  private final InstantSource clock;
  private final SecureRandom random = new SecureRandom();

  /**
   * @param sharing propagates changes to other nodes
   * @param file the one that {@code aclfile} names; null for none
   * @param background reads and writes the file
   */
  public AclCommands(
      Users users,
      Sharing sharing,
      @Nullable UserFile file,
      AccessLog log,
      Background background,
      InstantSource clock) {
    this.users = users;
    this.sharing = sharing;
    this.file = file;
    this.log = log;
    this.background = background;
    this.clock = clock;
  }

  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.container("acl", SERVER)
            .with(forAllUsers())
            .with(showing())
            .with(changing())
            .since("6.0.0")
            .complexity("Depends on the subcommand")
            .summary("Shows and changes users and their permissions."));
  }

  private CommandSpec[] forAllUsers() {
    return new CommandSpec[] {
      of("cat", -2, AclCommands::categories)
          .summary("Lists the categories, or the commands of one."),
      of("genpass", -2, this::password).summary("Generates a password."),
      CommandSpec.named("acl|help", 2, SERVER, HELP)
          .flags(LOADING, STALE)
          .since("6.0.0")
          .summary("Explains the subcommands."),
      of("whoami", 2, call -> call.reply(out -> out.bulk(Bytes.of(call.session().access().user()))))
          .summary("Returns the connection's user.")
    };
  }

  private CommandSpec[] showing() {
    return new CommandSpec[] {
      of("dryrun", -4, this::tryOut)
          .flags(ADMIN)
          .since("7.0.0")
          .summary("Shows whether a user may run a command, without running it."),
      of("getuser", 3, this::user)
          .flags(ADMIN)
          .secrets(AclCommands::namesAndRules)
          .complexity("O(N) with N rules of the user")
          .summary("Shows what a user may do."),
      of("list", 2, call -> bulks(users.all().stream().map(User::line).toList(), call))
          .flags(ADMIN)
          .complexity(EVERY_USER)
          .summary("Shows all users as a configuration file would."),
      of("log", -2, this::refusals)
          .flags(ADMIN)
          .complexity("O(N) with N entries shown")
          .summary("Shows denied commands and failed logins."),
      of("users", 2, call -> bulks(users.all().stream().map(User::name).toList(), call))
          .flags(ADMIN)
          .complexity(EVERY_USER)
          .summary("Lists all users.")
    };
  }

  private CommandSpec[] changing() {
    return new CommandSpec[] {
      of("deluser", -3, this::delete)
          .flags(ADMIN)
          .secrets(AclCommands::namesAndRules)
          .complexity("O(N) with N connected clients")
          .summary("Deletes users, and closes their connections."),
      of("load", 2, this::load)
          .flags(ADMIN)
          .complexity(EVERY_USER)
          .summary("Reads the users from the ACL file."),
      of("save", 2, this::save)
          .flags(ADMIN)
          .complexity(EVERY_USER)
          .summary("Writes the users into the ACL file."),
      of("setuser", -3, this::change)
          .flags(ADMIN)
          .secrets(AclCommands::namesAndRules)
          .complexity("O(N) with N rules given")
          .summary("Creates a user, or changes what it may do.")
    };
  }

  private static CommandSpec of(String name, int arity, Handler handler) {
    return CommandSpec.named("acl|" + name, arity, SERVER, handler)
        .flags(NOSCRIPT, LOADING, STALE)
        .since("6.0.0");
  }

  /** Users and their rules are shown neither by MONITOR nor by the slow log. */
  private static List<Integer> namesAndRules(byte[][] arguments) {
    return IntStream.range(SUBJECT, arguments.length).boxed().toList();
  }

  // For all users.

  private static void categories(Invocation call) {
    if (call.argumentCount() == SUBJECT) {
      bulks(Categories.ALL, call);
      return;
    }
    if (call.argumentCount() > SUBJECT + 1) {
      throw CommandException.subcommandSyntax("acl", call.argument(1));
    }
    String category = call.text(SUBJECT).toLowerCase(Locale.ROOT);
    if (!Categories.ALL.contains(category)) {
      throw CommandException.refusal("ERR Unknown category '" + call.text(SUBJECT) + "'");
    }
    CommandCommands.answerNames(call, spec -> spec.categories().contains(category));
  }

  private void password(Invocation call) {
    if (call.argumentCount() > SUBJECT + 1) {
      throw CommandException.subcommandSyntax("acl", call.argument(1));
    }
    long bits =
        call.argumentCount() == SUBJECT
            ? DEFAULT_PASSWORD_BITS
            : Numbers.parseLong(call.argument(SUBJECT));
    if (bits <= 0 || bits > MAX_PASSWORD_BITS) {
      throw CommandException.refusal(
          "ERR ACL GENPASS argument must be the number of bits for the output password, a positive"
              + " number up to 4096");
    }
    int digits = Math.ceilDiv((int) bits, BITS_PER_DIGIT);
    byte[] bytes = new byte[(digits + 1) / 2];
    random.nextBytes(bytes);
    String password = HexFormat.of().formatHex(bytes).substring(0, digits);
    call.reply(out -> out.bulk(password));
  }

  // Showing users.

  private void tryOut(Invocation call) {
    Account account = users.find(call.text(SUBJECT));
    if (account == null) {
      throw CommandException.refusal("ERR User '" + call.text(SUBJECT) + "' not found");
    }
    byte[][] command = Arrays.copyOfRange(call.arguments(), SUBJECT + 1, call.argumentCount());
    CommandSpec spec = call.context().table().resolve(command);
    if (spec == null) {
      throw CommandException.refusal("ERR Command '" + Bytes.text(command[0]) + "' not found");
    }
    if (!spec.accepts(command.length)) {
      throw CommandException.wrongArity(spec.name());
    }
    Denial denial = AccessControl.denial(account, call.context().table().command(command));
    if (denial == null) {
      call.replyOk();
    } else {
      call.reply(out -> out.bulk(Bytes.of(denial.explanation())));
    }
  }

  private void user(Invocation call) {
    Account account = users.find(call.text(SUBJECT));
    if (account == null) {
      call.reply(ReplyWriter::nil);
      return;
    }
    User user = account.user();
    List<Selector> more = user.selectors().subList(1, user.selectors().size());
    call.reply(out -> {
      out.map(6);
      out.bulk("flags");
      out.set(user.flags().size());
      user.flags().forEach(out::bulk);
      out.bulk("passwords");
      bulks(user.passwords(), out);
      show(user.selectors().getFirst(), out);
      out.bulk("selectors");
      out.array(more.size());
      for (Selector selector : more) {
        out.map(3);
        show(selector, out);
      }
    });
  }

  private static void show(Selector selector, ReplyWriter out) {
    out.bulk("commands");
    out.bulk(Bytes.of(selector.commands().toString()));
    out.bulk("keys");
    out.bulk(Bytes.of(selector.keyRules()));
    out.bulk("channels");
    out.bulk(Bytes.of(selector.channelRules()));
  }

  private void refusals(Invocation call) {
    if (call.argumentCount() > SUBJECT + 1) {
      throw CommandException.subcommandSyntax("acl", call.argument(1));
    }
    if (call.argumentCount() > SUBJECT && call.argumentIs(SUBJECT, "RESET")) {
      log.clear();
      call.replyOk();
      return;
    }
    long count =
        call.argumentCount() == SUBJECT
            ? DEFAULT_LOG_ENTRIES
            : Numbers.parseLong(call.argument(SUBJECT));
    List<AccessLog.Entry> entries = log.latest(count);
    long now = clock.millis();
    call.reply(out -> {
      out.array(entries.size());
      entries.forEach(entry -> show(entry, now, out));
    });
  }

  private static void show(AccessLog.Entry entry, long nowMillis, ReplyWriter out) {
    AccessLog.Refusal refusal = entry.refusal();
    out.map(10);
    out.bulk("count");
    out.integer(entry.count());
    out.bulk("reason");
    out.bulk(refusal.reason().text());
    out.bulk("context");
    out.bulk(refusal.context().text());
    out.bulk("object");
    out.bulk(Bytes.of(refusal.object()));
    out.bulk("username");
    out.bulk(Bytes.of(refusal.userName()));
    out.bulk("age-seconds");
    out.real((nowMillis - entry.updatedMillis()) / MILLIS_PER_SECOND);
    out.bulk("client-info");
    out.bulk(Bytes.of(refusal.client()));
    out.bulk("entry-id");
    out.integer(entry.id());
    out.bulk("timestamp-created");
    out.integer(entry.createdMillis());
    out.bulk("timestamp-last-updated");
    out.integer(entry.updatedMillis());
  }

  // Changing users.

  private void change(Invocation call) {
    String name = call.text(SUBJECT);
    if (!Users.isName(name)) {
      throw CommandException.refusal("ERR Usernames can't contain spaces or null characters");
    }
    List<String> rules = Bytes.texts(call.arguments(), SUBJECT + 1);
    try {
      users.change(name, rules, call.context().table().namesForRules());
    } catch (RuleException e) {
      throw CommandException.refusal("ERR " + e.inSetUser());
    }
    answerWhenShared(call, ReplyWriter::ok);
  }

  private void delete(Invocation call) {
    List<String> names = Bytes.texts(call.arguments(), SUBJECT);
    if (names.contains(User.DEFAULT)) {
      throw CommandException.refusal("ERR The 'default' user cannot be removed");
    }
    int deleted = users.delete(names);
    answerWhenShared(call, out -> out.integer(deleted));
  }

  /** Inside EXEC, which cannot wait, the reply is sent before the other nodes have the change. */
  private void answerWhenShared(Invocation call, Reply reply) {
    if (call.mayWait()) {
      sharing.publish(call.answering((_, out) -> reply.writeTo(out)));
    } else {
      sharing.publish(Sharing.UNANSWERED);
      call.reply(reply);
    }
  }

  private void load(Invocation call) {
    UserFile from = file();
    background.start(
        call,
        () -> {
          try {
            from.load(call.context().table().namesForRules());
          } catch (UserFile.UnusableException e) {
            throw CommandException.refusal("ERR " + e.reason());
          }
          sharing.publish(Completions.of(_ -> call.replyOk(), call::fail));
        });
  }

  private void save(Invocation call) {
    UserFile into = file();
    background.answerOk(
        call,
        () -> {
          try {
            into.save();
          } catch (IOException _) {
            throw CommandException.refusal(
                "ERR There was an error trying to save the ACLs. Please check the server logs for"
                    + " more information");
          }
        });
  }

  private UserFile file() {
    if (file == null) {
      throw CommandException.refusal(NO_FILE);
    }
    return file;
  }

  private static void bulks(List<String> texts, Invocation call) {
    call.reply(out -> bulks(texts, out));
  }

  private static void bulks(List<String> texts, ReplyWriter out) {
    out.array(texts.size());
    texts.forEach(text -> out.bulk(Bytes.of(text)));
  }
}
