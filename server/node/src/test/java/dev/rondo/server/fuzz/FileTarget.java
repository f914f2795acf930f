package dev.rondo.server.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.admin.backup.Manifest;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Hashes;
import dev.rondo.storage.commit.LogCodec;
import dev.rondo.storage.compression.CompressedBody;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.HeadCodec;
import dev.rondo.storage.files.Inventory;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.log.LogReader;
import dev.rondo.storage.store.HintCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * The files of the logs and of backups, and the rows in them. Checksums are added here, so that the
 * code behind them is reached.
 */
final class FileTarget implements FuzzTarget {
  private static final String CORRUPT = "StoreException";
  private static final int LOG_FILE = 0;
  private static final int MANIFEST = 1;
  private static final LogCodec.Receiver ROWS =
      new LogCodec.Receiver() {
        @Override
        public void row(Key key, ByteCursor value) {
          EntryCodec.decodeVersion(value);
        }
      };

  private final Path directory;
  final List<Decoder> decoders;

  FileTarget(Path directory) {
    this.directory = directory;
    decoders =
        List.of(
            new Decoder("LogReader.read", CORRUPT, this::logFile),
            new Decoder("Manifest.decode", "BackupException", FileTarget::manifest),
            new Decoder(
                "LogCodec.decode", CORRUPT, bytes -> LogCodec.decode(ByteCursor.wrap(bytes), ROWS)),
            new Decoder("EntryCodec.decode", CORRUPT, FileTarget::row),
            new Decoder("HeadCodec.decodeWithBody", CORRUPT, FileTarget::headAndBody),
            new Decoder(
                "HintCodec.decode",
                CORRUPT,
                bytes -> HintCodec.decode(HintCodec.encodeKey(1, 1), bytes)),
            Decoder.of(
                "storage.bodies.BodyRecord.decode",
                CORRUPT,
                bytes -> new Object[] {withChecksumFirst(bytes)}),
            new Decoder(
                "CompressedBody.decode",
                CORRUPT,
                bytes -> CompressedBody.decode(ByteCursor.wrap(bytes))),
            Decoder.of("storage.tree.PageCodec.decode", CORRUPT),
            Decoder.of("storage.change.DatabaseMap.decode", CORRUPT));
  }

  private void logFile(byte[] bytes) {
    try {
      Files.write(directory.resolve("0000000000000000.log"), bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    LogReader.read(
        directory, new Inventory(directory), frame -> LogCodec.decode(frame, ROWS), _ -> {});
  }

  private static void manifest(byte[] bytes) {
    String lines = new String(bytes, UTF_8) + "\n";
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(lines.getBytes(UTF_8));
      Manifest.decode(lines + "sha256 " + HexFormat.of().formatHex(digest) + "\n", "it").encode();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** What can be read must be fit to be written again, as a restore does. */
  private static void row(byte[] bytes) {
    EntryCodec.decode(
        ByteCursor.wrap(EntryCodec.encode(EntryCodec.decode(ByteCursor.wrap(bytes)))));
  }

  private static void headAndBody(byte[] bytes) {
    ByteCursor both = ByteCursor.wrap(bytes);
    if (both.hasRemaining()) {
      ByteCursor head = both.part(Math.min(Byte.toUnsignedInt(both.get()), both.remaining()));
      HeadCodec.decodeWithBody(head, both, false);
    }
  }

  private static byte[] withChecksumFirst(byte[] bytes) {
    return ByteBuffer.allocate(Integer.BYTES + bytes.length)
        .putInt(Hashes.crc32c(bytes, 0, bytes.length))
        .put(bytes)
        .array();
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    List<byte[]> seeds = new ArrayList<>(Decoder.seeds(decoders));
    seeds.add(
        Inputs.of(
            MANIFEST,
            "rondo-backup 1\nname n\ncluster c\nnode 01\nepoch 2\nreplicas 3\nring 01 02\ntaken 4\n"
                + "file 5 6 %s db/CURRENT".formatted("ab".repeat(32))));
    seeds.add(
        Inputs.of(
            MANIFEST,
            "rondo-backup 2\nname n\ncluster c\nnode 01\nepoch 2\nreplicas 3\nring 01 02\ntaken 4\n"
                + "recipients age1a\nfile 205 6 %s db/CURRENT 5".formatted("ab".repeat(32))));
    ByteBuffer log = ByteBuffer.allocate(100).put("RLOG\1".getBytes(UTF_8)).putLong(0).putLong(0);
    int frame = log.putInt(Hashes.crc32c(log.array(), 0, log.position())).position();
    log.put("RLFR".getBytes(UTF_8)).putInt(1).putLong(0).put((byte) 5);
    log.putInt(Hashes.crc32c(log.array(), frame, log.position() - frame));
    seeds.add(Inputs.of(LOG_FILE, log.array()));
    return seeds;
  }

  @Override
  public void run(byte[] input) {
    Decoder.run(decoders, input);
  }
}
