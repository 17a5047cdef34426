package dev.cairn.it.cluster;

import ch.qos.logback.classic.LoggerContext;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.slf4j.LoggerFactory;
import org.tikv.common.TiConfiguration;
import org.tikv.common.TiSession;
import org.tikv.raw.RawKVClient;

/// A session and raw client of the unmodified official Java client. Thread-safe.
public record OfficialClient(TiSession session, RawKVClient raw) implements AutoCloseable {
  /// Silenced: the client leaks its channels to a departed store, and logs warnings about that.
  private static final Logger ORPHAN_CHANNEL_LOG =
      Logger.getLogger("org.tikv.shade.io.grpc.internal.ManagedChannelOrphanWrapper");

  static {
    ORPHAN_CHANNEL_LOG.setLevel(Level.OFF);
    // The client logs every retry while a store is down, and throws what matters. A configuration
    // file would have no effect here, because the module cli configures Logback in code.
    ((LoggerContext) LoggerFactory.getILoggerFactory())
        .getLogger("org.tikv")
        .setLevel(ch.qos.logback.classic.Level.OFF);
  }

  /// The client's default RPC timeout is 200 ms, which a small, loaded machine exceeds without any
  /// fault.
  private static final int RPC_TIMEOUT_MILLIS = 6_000;

  private static final int OPERATION_TIMEOUT_MILLIS = 20_000;
  private static final int SHORT_TIMEOUT_MILLIS = 4_000;

  /// Connects to the PD at `address`.
  public static OfficialClient connect(String address) {
    return of(configuration(address, OPERATION_TIMEOUT_MILLIS));
  }

  /// Connects with a short operation timeout.
  public static OfficialClient connectWithShortTimeout(String address) {
    var configuration = configuration(address, SHORT_TIMEOUT_MILLIS);
    configuration.setRawKVCleanTimeoutInMS(SHORT_TIMEOUT_MILLIS);
    return of(configuration);
  }

  /// Connects in atomic mode, which compare-and-swap requires.
  public static OfficialClient connectAtomic(String address) {
    return of(atomic(address));
  }

  /// Connects in atomic mode with a short operation timeout.
  public static OfficialClient connectAtomicWithShortTimeout(String address) {
    var configuration = configuration(address, SHORT_TIMEOUT_MILLIS);
    configuration.setEnableAtomicForCAS(true);
    return of(configuration);
  }

  /// Connects with API V2 in atomic mode.
  public static OfficialClient connectV2(String address) {
    var configuration = atomic(address);
    configuration.setApiVersion(TiConfiguration.ApiVersion.V2);
    return of(configuration);
  }

  /// Connects with API V2 and a short operation timeout.
  public static OfficialClient connectV2WithShortTimeout(String address) {
    var configuration = configuration(address, SHORT_TIMEOUT_MILLIS);
    configuration.setApiVersion(TiConfiguration.ApiVersion.V2);
    return of(configuration);
  }

  /// Connects with the client's own defaults: 200 ms per call, 2 s per operation.
  public static OfficialClient connectWithDefaults(String address) {
    return of(TiConfiguration.createRawDefault(address));
  }

  /// Connects to the PD at `address` for transactions.
  public static OfficialClient connectTransactional(String address) {
    return of(transactional(address));
  }

  /// Connects with API V2 for transactions.
  public static OfficialClient connectTransactionalV2(String address) {
    return of(transactional(address).setApiVersion(TiConfiguration.ApiVersion.V2));
  }

  private static TiConfiguration transactional(String address) {
    return TiConfiguration.createDefault(address).setTimeout(RPC_TIMEOUT_MILLIS);
  }

  /// Connects over TLS with these files.
  public static OfficialClient connectTls(
      String address, String authority, String certificate, String key) {
    var configuration = configuration(address, OPERATION_TIMEOUT_MILLIS);
    // A session that fails to connect never stops the thread that reloads its files.
    configuration.setCertReloadIntervalInSeconds(TimeUnit.DAYS.toSeconds(1));
    configuration.setTlsEnable(true);
    configuration.setTrustCertCollectionFile(authority);
    configuration.setKeyCertChainFile(certificate);
    configuration.setKeyFile(key);
    return of(configuration);
  }

  /// The client retries a compare-and-swap that times out, and the retry then conflicts with the
  /// first attempt's write. So the RPC timeout is raised to the operation timeout.
  private static TiConfiguration atomic(String address) {
    var configuration = configuration(address, OPERATION_TIMEOUT_MILLIS);
    configuration.setTimeout(OPERATION_TIMEOUT_MILLIS);
    configuration.setEnableAtomicForCAS(true);
    return configuration;
  }

  private static TiConfiguration configuration(String address, int operationMillisMax) {
    var configuration = TiConfiguration.createRawDefault(address);
    configuration.setTimeout(Math.min(RPC_TIMEOUT_MILLIS, operationMillisMax * 3 / 4));
    configuration.setRawKVReadTimeoutInMS(operationMillisMax);
    configuration.setRawKVWriteTimeoutInMS(operationMillisMax);
    configuration.setRawKVBatchReadTimeoutInMS(operationMillisMax);
    configuration.setRawKVBatchWriteTimeoutInMS(operationMillisMax);
    configuration.setRawKVScanTimeoutInMS(operationMillisMax);
    return configuration;
  }

  private static OfficialClient of(TiConfiguration configuration) {
    var session = TiSession.create(configuration);
    return new OfficialClient(session, session.createRawClient());
  }

  /// A timestamp from PD.
  public long timestamp() {
    return session.getTimestamp().getVersion();
  }

  @Override
  @SuppressWarnings("CatchingUnchecked") // the client declares Exception
  public void close() {
    try {
      session.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while the client closes", e);
    } catch (Exception e) {
      throw new IllegalStateException("the client does not close", e);
    }
  }
}
