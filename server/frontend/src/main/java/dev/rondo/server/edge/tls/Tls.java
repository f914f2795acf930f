package dev.rondo.server.edge.tls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.network.netty.Encryption;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Setting;
import dev.rondo.server.config.TlsSettings;
import dev.rondo.server.config.TlsSettings.CertificateUser;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encrypts connections, and reloads certificates while the node runs: open connections keep their
 * old ones. Thread-safe.
 */
public final class Tls implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Tls.class);

  /** The settings whose change rebuilds the TLS contexts. */
  private static final List<Setting<?>> READ_AGAIN =
      List.of(
          TlsSettings.CERT_FILE,
          TlsSettings.KEY_FILE,
          TlsSettings.KEY_FILE_PASS,
          TlsSettings.CLIENT_CERT_FILE,
          TlsSettings.CLIENT_KEY_FILE,
          TlsSettings.CLIENT_KEY_FILE_PASS,
          TlsSettings.CA_CERT_FILE,
          TlsSettings.CA_CERT_DIR,
          TlsSettings.AUTH_CLIENTS,
          TlsSettings.PROTOCOLS,
          TlsSettings.CIPHERS,
          TlsSettings.CIPHERSUITES,
          TlsSettings.SESSION_CACHING,
          TlsSettings.SESSION_CACHE_SIZE,
          TlsSettings.SESSION_CACHE_TIMEOUT);

  /**
   * Includes the wait in the handshake queue. When thousands of clients reconnect, their machines
   * are slow too.
   */
  private static final Duration CLIENT_HANDSHAKE_TIME = Duration.ofMinutes(2);

  private static final int CHECK_SECONDS = 5;
  private static final Duration WARNING_TIME = Duration.ofDays(14);
  private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

  private final Config config;
  private final InstantSource clock;

  /**
   * Signs and verifies for handshakes, and watches the files. A handshake needs a millisecond, so
   * on the event loops thousands of reconnecting clients would delay the connected ones.
   */
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "rondo-tls"));

  private final Map<EventLoop, HandshakeQueue> queues = new ConcurrentHashMap<>();

  private volatile TlsContexts contexts;

  // The following fields are used by one thread at a time.

  @GuardedBy("this")
  private TlsFiles files;

  /** Why the files could not be used last time; empty when they could. */
  @GuardedBy("this")
  private String rejection = "";

  @GuardedBy("this")
  private boolean rejectionLogged;

  @GuardedBy("this")
  private Instant nextWarning = Instant.MIN;

  private Tls(Config config, InstantSource clock, TlsFiles files, TlsContexts contexts) {
    this.config = config;
    this.clock = clock;
    this.files = files;
    this.contexts = contexts;
  }

  /**
   * Reads the certificates.
   *
   * @throws ConfigException naming the setting or file that cannot be used
   */
  public static Tls open(Config config, InstantSource clock) {
    try {
      TlsFiles files = TlsFiles.read(config);
      Tls tls = new Tls(config, clock, files, TlsContexts.of(config, files));
      READ_AGAIN.forEach(setting -> config.onChange(setting, _ -> tls.readAgain(setting)));
      tls.warnOfExpiry();
      return tls;
    } catch (IOException e) {
      throw ConfigException.unusable(
          config.get(TlsSettings.PORT) != 0 ? TlsSettings.PORT : TlsSettings.CLUSTER,
          String.valueOf(e.getMessage()));
    }
  }

  /** Starts watching the files. */
  public void start() {
    var _ =
        thread.scheduleWithFixedDelay(this::check, CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
  }

  /** CONFIG SET: rebuilds the contexts from the new settings, or rejects the change. */
  private synchronized void readAgain(Setting<?> changed) {
    try {
      TlsFiles found = TlsFiles.read(config);
      use(found, TlsContexts.of(config, found));
    } catch (IOException e) {
      throw ConfigException.rejected(changed.name(), String.valueOf(e.getMessage()));
    }
  }

  @GuardedBy("this")
  private void use(TlsFiles found, TlsContexts made) {
    contexts = made;
    files = found;
    rejection = "";
    nextWarning = Instant.MIN;
  }

  /** Checks whether the files have changed, and warns of certificates that expire soon. */
  synchronized void check() {
    try {
      warnOfExpiry(); // first: files that cannot be read make it more urgent
      TlsFiles found = TlsFiles.read(config);
      if (!found.equals(files)) {
        takeValid(found);
      }
    } catch (IOException e) {
      reject(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      LOG.error("the files for TLS could not be checked", e); // and are checked again
    }
  }

  @GuardedBy("this")
  private void takeValid(TlsFiles found) throws IOException {
    TlsContexts next = TlsContexts.of(config, found);
    if (expiry(next.own().certificate()).isBefore(clock.instant())) {
      throw new IOException("the new certificate expired on " + expiry(next.own().certificate()));
    }
    use(found, next);
    LOG.info(
        "new connections use the certificate that is valid until {}",
        expiry(next.own().certificate()));
  }

  /** Logs a problem only when it is seen twice, because files are replaced one after the other. */
  @GuardedBy("this")
  private void reject(String reason) {
    if (!reason.equals(rejection)) {
      rejection = reason;
      rejectionLogged = false;
    } else if (!rejectionLogged) {
      rejectionLogged = true;
      LOG.error("TLS keeps its current certificates: {}", reason);
    }
  }

  private synchronized void warnOfExpiry() {
    Instant now = clock.instant();
    if (now.isBefore(nextWarning)) {
      return;
    }
    nextWarning = now.plus(WARNING_INTERVAL);
    TlsContexts current = contexts;
    warnOfExpiry("the certificate in tls-cert-file", current.own().certificate(), now);
    if (!current.ownAsClient().certificate().equals(current.own().certificate())) {
      warnOfExpiry(
          "the certificate in tls-client-cert-file", current.ownAsClient().certificate(), now);
    }
    for (X509Certificate authority : current.authorities()) {
      warnOfExpiry("the authority " + authority.getSubjectX500Principal(), authority, now);
    }
  }

  private static void warnOfExpiry(String what, X509Certificate certificate, Instant now) {
    Duration left = Duration.between(now, expiry(certificate));
    if (left.isNegative()) {
      LOG.error("{} has expired on {}", what, expiry(certificate));
    } else if (left.compareTo(WARNING_TIME) <= 0) {
      LOG.warn("{} expires in {} days, on {}", what, left.toDays(), expiry(certificate));
    }
  }

  private static Instant expiry(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  /**
   * Encrypts a connection that a client has opened; before anything is read or written.
   *
   * @param logIn is given the name in the client's certificate, if that names the client's user,
   *     before the first request is read; on the channel's event loop
   */
  public void acceptClient(Channel channel, Consumer<String> logIn) {
    PacedHandshake pacing =
        new PacedHandshake(queues.computeIfAbsent(channel.eventLoop(), this::newQueue));

    SslHandler handler = newHandler(channel, contexts.forClients());
    handler.setHandshakeTimeoutMillis(CLIENT_HANDSHAKE_TIME.toMillis());
    channel.pipeline().addLast(pacing, handler, new PromptFlush());
    handler
        .handshakeFuture()
        .addListener(done -> {
          if (done.isSuccess()) {
            pacing.succeeded();
            logInByCertificate(handler, logIn);
          }
        });
  }

  private HandshakeQueue newQueue(EventLoop loop) {
    // unlike a task that is executed, a scheduled one lets the loop read its sockets first
    return new HandshakeQueue(
        turn -> {
          var _ = loop.schedule(turn, 0, TimeUnit.SECONDS);
        },
        thread);
  }

  private void logInByCertificate(SslHandler handler, Consumer<String> logIn) {
    if (config.get(TlsSettings.AUTH_CLIENTS_USER) == CertificateUser.CN) {
      String name = commonName(handler.engine().getSession());
      if (name != null) {
        logIn.accept(name);
      }
    }
  }

  /** The common name in the certificate that the other side has presented; null for none. */
  private static @Nullable String commonName(SSLSession session) {
    try {
      String subject = session.getPeerPrincipal().getName();
      for (Rdn part : new LdapName(subject).getRdns()) {
        if (part.getType().equalsIgnoreCase("CN") && part.getValue() instanceof String name) {
          return name;
        }
      }
    } catch (SSLPeerUnverifiedException e) {
      LOG.trace("a client without a certificate", e);
    } catch (InvalidNameException e) {
      LOG.warn("a certificate's subject cannot be read: {}", e.getMessage());
    }
    return null;
  }

  /** Encrypts connections between nodes as tls-cluster says. */
  public Encryption betweenNodes() {
    return switch (config.get(TlsSettings.CLUSTER)) {
      case NO -> Encryption.NONE;
      case YES -> new NodeEncryption(false);
      case OPTIONAL -> new NodeEncryption(true);
    };
  }

  private final class NodeEncryption implements Encryption {
    private final boolean optional;

    NodeEncryption(boolean optional) {
      this.optional = optional;
    }

    @Override
    public void accept(Channel channel) {
      SslContext context = Objects.requireNonNull(contexts.fromNodes());
      if (optional) {
        channel.pipeline().addLast(new DetectTls(context), new PromptFlush());
      } else {
        encrypt(channel, context);
      }
    }

    @Override
    public void connect(Channel channel) {
      encrypt(channel, contexts.toNodes());
    }

    @Override
    public boolean isOptional() {
      return optional;
    }
  }

  /** Encrypts a connection if the first bytes are those of TLS. */
  private final class DetectTls extends OptionalSslHandler {
    DetectTls(SslContext context) {
      super(context);
    }

    @Override
    protected SslHandler newSslHandler(ChannelHandlerContext ctx, SslContext context) {
      return newHandler(ctx.channel(), context);
    }
  }

  private void encrypt(Channel channel, SslContext context) {
    channel.pipeline().addLast(newHandler(channel, context), new PromptFlush());
  }

  private SslHandler newHandler(Channel channel, SslContext context) {
    SslHandler handler = context.newHandler(channel.alloc(), thread);
    SSLParameters parameters = handler.engine().getSSLParameters();
    // Netty's default is the server's order, which costs some clients a second hello
    parameters.setUseCipherSuitesOrder(config.get(TlsSettings.PREFER_SERVER_CIPHERS));
    parameters.setCipherSuites(null); // unchanged, and expensive to parse again
    handler.engine().setSSLParameters(parameters);
    return handler;
  }

  /**
   * The context for the HTTP endpoints: presents the current certificate, requires none of clients.
   */
  public SSLContext forHttp() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {new CurrentKey(() -> contexts.own())}, null, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java runtime has TLS", e);
    }
  }

  /** The certificates in use. */
  public TlsReport report() {
    TlsContexts current = contexts;
    return new TlsReport(
        TlsReport.Certificate.of(current.own().certificate()),
        TlsReport.Certificate.of(current.ownAsClient().certificate()),
        current.authorities().stream()
            .map(TlsReport.Certificate::of)
            .min(Comparator.comparing(TlsReport.Certificate::expiry))
            .orElse(null));
  }

  /** Stops the handshake thread. Call it after the event loops have stopped. */
  @Override
  public void close() {
    thread.shutdownNow();
  }
}
