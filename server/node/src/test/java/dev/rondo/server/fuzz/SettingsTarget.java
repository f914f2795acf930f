package dev.rondo.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.acl.CommandNames;
import dev.rondo.server.acl.UserFile;
import dev.rondo.server.acl.Users;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.ConfigSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Config files and ACL files. They are only read: no node starts with them. */
final class SettingsTarget implements FuzzTarget {
  private static final int CONFIG = 0;
  private static final int USERS = 1;

  private final Path file;

  SettingsTarget(Path directory) {
    file = directory.resolve("input");
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    List<String> lines = new ArrayList<>();
    for (String name : List.of("redis-7.2-defaults", "redis-8.8-additions")) {
      lines.addAll(Inputs.lines("config/" + name + ".conf"));
    }
    Config.defaults()
        .find(List.of("*"))
        .forEach((name, value) -> lines.add(name + " " + (value.isEmpty() ? "\"\"" : value)));
    lines.add("user a on >p ~k* +get\nrename-command get \"g\\x41\"\nrequirepass 'a b'");
    List<byte[]> seeds = new ArrayList<>();
    lines.forEach(line -> seeds.add(Inputs.of(CONFIG, line + "\n")));
    seeds.add(Inputs.of(USERS, "user default on nopass sanitize-payload ~* &* +@all\n# a\n"));
    seeds.add(Inputs.of(USERS, "user a on >p <p %R~a* %W~b resetchannels &c -@admin +config|get"));
    seeds.add(Inputs.of(USERS, "user b reset #" + "ab".repeat(32) + " (+get ~a) clearselectors"));
    return seeds;
  }

  @Override
  public void run(byte[] input) throws Exception {
    byte[] text = Inputs.rest(input);
    Files.write(file, text);
    if (Inputs.choice(input, USERS + 1) == USERS) {
      readUsers();
    } else if (!Bytes.text(text).replace("\0", "").toLowerCase(Locale.ROOT).contains("clude")) {
      readConfig(); // an include would read any file of this machine
    }
  }

  private void readConfig() {
    try {
      Config config = ConfigSources.ofFlags(file.toString()).resolve();
      assertThat(config.find(List.of("*"))).isNotEmpty();
    } catch (ConfigException refused) {
      assertThat(refused.getMessage()).isNotBlank();
    }
  }

  private void readUsers() throws Exception {
    List<String> read;
    try {
      read = users();
    } catch (UserFile.UnusableException refused) {
      assertThat(refused.reason()).isNotBlank();
      return;
    }
    Files.write(file, Bytes.of(String.join("\n", read)));
    assertThat(users()).as("the users after ACL SAVE and ACL LOAD").isEqualTo(read);
  }

  private List<String> users() throws UserFile.UnusableException {
    Users users = new Users(() -> "", () -> false);
    new UserFile(file, users).load(CommandNames.ANY);
    return users.all().stream().map(user -> user.line()).toList();
  }
}
