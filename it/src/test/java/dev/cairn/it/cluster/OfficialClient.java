package dev.cairn.it.cluster;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.tikv.common.TiConfiguration;
import org.tikv.common.TiSession;
import org.tikv.raw.RawKVClient;

/// A session and raw client of the unmodified official Java client. Thread-safe.
public record OfficialClient(TiSession session, RawKVClient raw) implements AutoCloseable {
  /// Silenced: the client leaks its channels to a departed store, and logs warnings about that.
  private static final Logger NOISE =
      Logger.getLogger("org.tikv.shade.io.grpc.internal.ManagedChannelOrphanWrapper");

  static {
    NOISE.setLevel(Level.OFF);
  }

  /// The client's default RPC timeout is 200 ms, which a small, loaded machine exceeds without any
  /// fault.
  private static final int CALL_MILLIS_MAX = 3_000;

  private static final int OPERATION_MILLIS_MAX = 20_000;
  private static final int IMPATIENT_MILLIS_MAX = 4_000;

  /// Connects to the PD at `address`.
  public static OfficialClient to(String address) {
    return of(configuration(address, OPERATION_MILLIS_MAX));
  }

  /// Connects with a short operation timeout.
  public static OfficialClient impatientTo(String address) {
    return of(configuration(address, IMPATIENT_MILLIS_MAX));
  }

  /// Connects in atomic mode, which compare-and-swap requires.
  public static OfficialClient atomicTo(String address) {
    return of(atomic(address));
  }

  /// Connects in atomic mode with a short operation timeout.
  public static OfficialClient atomicImpatientTo(String address) {
    var configuration = configuration(address, IMPATIENT_MILLIS_MAX);
    configuration.setEnableAtomicForCAS(true);
    return of(configuration);
  }

  /// Connects with API V2 in atomic mode.
  public static OfficialClient secondVersionTo(String address) {
    var configuration = atomic(address);
    configuration.setApiVersion(TiConfiguration.ApiVersion.V2);
    return of(configuration);
  }

  /// Connects with API V2 and a short operation timeout.
  public static OfficialClient secondVersionImpatientTo(String address) {
    var configuration = configuration(address, IMPATIENT_MILLIS_MAX);
    configuration.setApiVersion(TiConfiguration.ApiVersion.V2);
    return of(configuration);
  }

  /// Connects with the client's own defaults: 200 ms per call, 2 s per operation.
  public static OfficialClient withDefaultsTo(String address) {
    return of(TiConfiguration.createRawDefault(address));
  }

  /// Connects to the PD at `address` for transactions.
  public static OfficialClient transactionalTo(String address) {
    var configuration = TiConfiguration.createDefault(address);
    configuration.setTimeout(CALL_MILLIS_MAX);
    return of(configuration);
  }

  /// Connects over TLS with these files and a short operation timeout.
  public static OfficialClient securedTo(
      String address, String authority, String certificate, String key) {
    var configuration = configuration(address, IMPATIENT_MILLIS_MAX);
    configuration.setTlsEnable(true);
    configuration.setTrustCertCollectionFile(authority);
    configuration.setKeyCertChainFile(certificate);
    configuration.setKeyFile(key);
    return of(configuration);
  }

  /// The client retries a compare-and-swap that times out, and the retry then conflicts with the
  /// first attempt's write. So the RPC timeout is raised to the operation timeout.
  private static TiConfiguration atomic(String address) {
    var configuration = configuration(address, OPERATION_MILLIS_MAX);
    configuration.setTimeout(OPERATION_MILLIS_MAX);
    configuration.setEnableAtomicForCAS(true);
    return configuration;
  }

  private static TiConfiguration configuration(String address, int operationMillisMax) {
    var configuration = TiConfiguration.createRawDefault(address);
    configuration.setTimeout(CALL_MILLIS_MAX);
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
