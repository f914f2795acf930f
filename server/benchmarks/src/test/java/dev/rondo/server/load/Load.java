package dev.rondo.server.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.FormatMethod;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.Security;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * One run of the load tool of the benchmark scripts. {@code scripts/dev/load --help} describes the
 * workloads and their arguments.
 *
 * @param arguments the name of a workload, and its arguments
 * @param divisor reduces the fixed sizes of the workloads for a test; 1 for a measurement
 */
public record Load(List<String> arguments, InputStream in, OutputStream out, int divisor) {
  public static void main(String[] arguments) throws Exception {
    // A Kubernetes service that is created again has another address.
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    // System.out would hide a broken pipe.
    OutputStream out = new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 64 << 10);
    new Load(List.of(arguments), System.in, out, 1).run();
  }

  public void run() throws Exception {
    switch (arguments.getFirst()) {
      case "fill" -> new PipedLoad(this).fill();
      case "churn" -> new PipedLoad(this).churn();
      case "checked" -> new CheckedLoad(this).run();
      case "collections" -> new CollectionLoad(this).run();
      case "reconnect" -> ReconnectLoad.run(this);
      case "scripts" -> TransactionLoad.run(this, TransactionLoad::scripts);
      case "several" -> TransactionLoad.run(this, TransactionLoad::several);
      case "multi" -> TransactionLoad.run(this, TransactionLoad::multi);
      case "queue" -> TransactionLoad.run(this, TransactionLoad::queue);
      case "rename" -> TransactionLoad.run(this, TransactionLoad::rename);
      default -> throw new IllegalArgumentException("unknown workload " + arguments.getFirst());
    }
  }

  int number(int argument) {
    return Integer.parseInt(arguments.get(argument));
  }

  int scaled(int size) {
    return size / divisor;
  }

  void print(String line) throws IOException {
    out.write((line + "\n").getBytes(UTF_8));
    out.flush();
  }

  /** Formats numbers in the same way in every locale, because scripts read them. */
  @FormatMethod
  static String format(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }

  static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }
}
