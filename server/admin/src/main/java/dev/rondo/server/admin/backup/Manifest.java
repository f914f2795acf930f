package dev.rondo.server.admin.backup;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The contents of one node's part of a backup. As text: {@code server/BACKUP.md}.
 *
 * @param name of the backup, the same on all nodes: {@link BackupName}
 * @param origin the node that wrote it
 * @param takenMillis when the copy was taken, milliseconds since 1970: it has every write that was
 *     acknowledged before
 * @param recipients the public keys to which its files are encrypted, ascending; empty if they are
 *     not
 * @param files its files, by path
 */
public record Manifest(
    String name,
    Origin origin,
    long takenMillis,
    List<String> recipients,
    Map<String, FileEntry> files) {
  /** The name of its file, in the directory of the part. */
  public static final String FILE = "MANIFEST";

  private static final int PLAIN_VERSION = 1;

  /** Only an encrypted part has the newest version, so that older releases can read the others. */
  private static final int VERSION = 2;

  private static final String HEAD = "rondo-backup ";
  private static final Pattern PATH = Pattern.compile("[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+)*");
  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");

  /**
   * The node that wrote a part, and its cluster.
   *
   * @param cluster the cluster's name; empty for a node alone
   * @param node the node's id, 16 hexadecimal digits
   * @param epoch the ring's number; 0 without a ring
   * @param replicas how many nodes hold a key: N
   * @param ring the ids of the ring's nodes; the node itself when it is alone
   */
  public record Origin(String cluster, String node, long epoch, int replicas, List<String> ring) {
    /** A node that belongs to no ring. */
    public static Origin single(long actor) {
      return new Origin("", nodeId(actor), 0, 1, List.of(nodeId(actor)));
    }

    public Origin {
      ring = List.copyOf(ring);
    }
  }

  /**
   * A file.
   *
   * @param bytes its stored size
   * @param plainBytes the size of the copied file, which differs if it is stored encrypted
   * @param modifiedNanos when the copied file was last changed, nanoseconds since 1970: with its
   *     size it shows whether the next backup has the same file
   * @param sha256 of the stored bytes, 64 hexadecimal digits. That of an encrypted file's plain
   *     text would confirm a guess of the passwords in it
   */
  public record FileEntry(long bytes, long plainBytes, long modifiedNanos, String sha256) {}

  public Manifest {
    recipients = List.copyOf(recipients);
    files = Map.copyOf(files);
  }

  public boolean isEncrypted() {
    return !recipients.isEmpty();
  }

  /** The size of all files. */
  public long bytes() {
    return files.values().stream().mapToLong(FileEntry::bytes).sum();
  }

  /** The manifest as text; its last line is the SHA-256 of all lines before. */
  public String encode() {
    StringBuilder text = new StringBuilder();
    line(text, HEAD + (isEncrypted() ? VERSION : PLAIN_VERSION));
    line(text, "name " + name);
    line(text, "cluster " + origin.cluster());
    line(text, "node " + origin.node());
    line(text, "epoch " + origin.epoch());
    line(text, "replicas " + origin.replicas());
    line(text, "ring " + String.join(" ", origin.ring()));
    line(text, "taken " + takenMillis);
    if (isEncrypted()) {
      line(text, "recipients " + String.join(" ", recipients));
    }
    new TreeMap<>(files)
        .forEach((path, file) ->
            line(
                text,
                "file %d %d %s %s%s"
                    .formatted(
                        file.bytes(),
                        file.modifiedNanos(),
                        file.sha256(),
                        path,
                        isEncrypted() ? " " + file.plainBytes() : "")));
    String end = Digests.sha256(text.toString().getBytes(StandardCharsets.UTF_8));
    line(text, "sha256 " + end);
    return text.toString();
  }

  private static void line(StringBuilder text, String line) {
    if (line.indexOf('\n') >= 0) {
      throw new IllegalArgumentException("a line of a manifest contains a line break");
    }
    text.append(line).append('\n');
  }

  /**
   * Reads the text of a manifest.
   *
   * @param where what messages call it
   * @throws BackupException when it is damaged or of a newer version
   */
  public static Manifest decode(String text, String where) {
    List<String> lines = text.lines().toList();
    if (lines.isEmpty() || !lines.getFirst().matches(HEAD + "[0-9]{1,6}")) {
      throw new BackupException(where + " is not the manifest of a backup");
    }
    int version = Integer.parseInt(lines.getFirst().substring(HEAD.length()));
    if (version > VERSION) {
      throw new BackupException(
          "%s is of version %d, this program knows versions up to %d"
              .formatted(where, version, VERSION));
    }
    int end = text.lastIndexOf("\nsha256 ") + 1;
    String digest = Digests.sha256(text.substring(0, end).getBytes(StandardCharsets.UTF_8));
    if (!text.substring(end).equals("sha256 " + digest + "\n")) {
      throw new BackupException(where + " is damaged: its checksum does not match its lines");
    }
    try {
      return new Lines(lines, version > PLAIN_VERSION, where).manifest();
    } catch (NumberFormatException e) {
      throw new BackupException(where + " is damaged: " + e.getMessage());
    }
  }

  /** The lines of a text whose checksum is right. */
  private record Lines(List<String> lines, boolean isEncrypted, String where) {
    Manifest manifest() {
      Origin origin =
          new Origin(
              value(2, "cluster"),
              value(3, "node"),
              Long.parseLong(value(4, "epoch")),
              Integer.parseInt(value(5, "replicas")),
              List.of(value(6, "ring").split(" ")));
      long takenMillis = Long.parseLong(value(7, "taken"));
      List<String> recipients =
          isEncrypted ? List.of(value(8, "recipients").split(" ", -1)) : List.of();
      Map<String, FileEntry> files = new TreeMap<>();
      for (String line : lines.subList(isEncrypted ? 9 : 8, lines.size() - 1)) {
        addFile(line, files);
      }
      return new Manifest(value(1, "name"), origin, takenMillis, recipients, files);
    }

    private void addFile(String line, Map<String, FileEntry> into) {
      String[] words = line.split(" ", -1);
      if (words.length != (isEncrypted ? 6 : 5)
          || !words[0].equals("file")
          || !DIGEST.matcher(words[3]).matches()
          || !PATH.matcher(words[4]).matches()
          || Arrays.asList(words[4].split("/")).contains("..")) {
        throw new BackupException(where + " has an invalid file entry: " + line);
      }
      into.put(
          words[4],
          new FileEntry(
              Long.parseLong(words[1]),
              Long.parseLong(words[isEncrypted ? 5 : 1]),
              Long.parseLong(words[2]),
              words[3]));
    }

    private String value(int line, String field) {
      if (line >= lines.size() || !lines.get(line).startsWith(field + " ")) {
        throw new BackupException(where + " is missing the line '" + field + "'");
      }
      return lines.get(line).substring(field.length() + 1);
    }
  }

  /** The ids of the ring's nodes that are not among some. */
  public List<String> missingFrom(List<String> present) {
    List<String> missing = new ArrayList<>(origin.ring());
    missing.removeAll(present);
    return missing;
  }

  /** A node's id as manifests have it. */
  public static String nodeId(long actor) {
    return HexFormat.of().toHexDigits(actor);
  }
}
