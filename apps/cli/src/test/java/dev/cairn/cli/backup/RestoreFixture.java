package dev.cairn.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.backup.br.BrCipher;
import dev.cairn.backup.br.BrFiles;
import dev.cairn.backup.cluster.ProgressListener;
import dev.cairn.backup.cluster.RestoreJob;
import dev.cairn.backup.restore.BackupSource;
import dev.cairn.backup.restore.BrMeta;
import dev.cairn.backup.restore.BrSource;
import dev.cairn.backup.restore.RestoreSource;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.backup.storage.StreamingStorage;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.config.TikvDialect;
import dev.cairn.tools.io.PdHttpClient;
import io.grpc.MethodDescriptor;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import kvproto.backup.BackupGrpc;
import kvproto.backup.BackupRequest;
import kvproto.backup.BackupResponse;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.PrepareFlashbackToVersionRequest;
import kvproto.kvrpcpb.RawGetKeyTTLRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.UnsafeDestroyRangeRequest;
import kvproto.tikvpb.TikvGrpc;

/// A PD and a store in this process, with access to single keys in every raw format.
final class RestoreFixture implements AutoCloseable {
  private static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Env env = SystemEnv.create();
  private final Path dir;
  private final RawFormat format;
  private final PdServer pd;
  private final StoreServer store;
  private final ClusterConnection connection;

  RestoreFixture(Path dir, RawFormat format, ConfigSource.Flag... settings) {
    this(dir, format, Duration.ZERO, settings);
  }

  /// The servers' clocks are `ahead` of the clock of the commands.
  RestoreFixture(Path dir, RawFormat format, Duration ahead, ConfigSource.Flag... settings) {
    this.dir = dir;
    this.format = format;
    var clock = new ShiftedClock(env.clock(), ahead);
    var serverEnv = new Env(clock, env.random(), env.disk(), env.loops());
    var security = Stream.of(settings).filter(flag -> flag.key().startsWith("security.")).toList();
    pd =
        PdServer.start(
            serverEnv,
            ConfigBinder.bind(
                PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0"),
                ConfigSource.flags(security)));
    var defaults =
        TikvDialect.INSTANCE.bind(
            StoreServerConfig.DEFAULT, new TreeSet<>(), ConfigSource.flags(List.of(settings)));
    store =
        StoreServer.start(
            serverEnv,
            defaults
                .withAddresses(ANY_PORT, ANY_PORT)
                .withPdEndpoints(List.of(pd.clientAddress()))
                .withStorage(defaults.storage().withRawFormat(format))
                .withDataDir(dir.resolve("store")));
    connection = ClusterConnection.connect(List.of(pd.clientAddress()), TIMEOUT, 1);
  }

  private record ShiftedClock(Clock system, Duration ahead) implements Clock {
    @Override
    public long monotonicNanos() {
      return system.monotonicNanos();
    }

    @Override
    public long wallMillis() {
      return system.wallMillis() + ahead.toMillis();
    }
  }

  /// Runs a command, checks its exit code, and returns its output followed by its errors.
  String run(int code, String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.addAll(List.of("--pd", pd.clientAddress()));
    var out = new StringWriter();
    var err = new StringWriter();
    var console = new Console(new PrintWriter(out, true), new PrintWriter(err, true));
    assertThat(Main.run(console, line.toArray(String[]::new))).as("%s%s", out, err).isEqualTo(code);
    return out + err.toString();
  }

  /// Runs a restore command that dies once it has loaded its keys.
  void interrupt(String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.addAll(List.of("--pd", pd.clientAddress()));
    var dying =
        new PrintWriter(new StringWriter()) {
          @Override
          public void print(String text) {
            if (text.startsWith("restore ")) {
              throw new IllegalStateException("killed");
            }
          }
        };
    assertThat(Main.run(new Console(dying, dying), line.toArray(String[]::new))).isNotZero();
  }

  /// Restores one part at a time, and runs `action` when `phase` begins.
  RestoreJob.Result restore(Path backup, String phase, Runnable action) {
    return restore(backup, new RestoreJob.Options(Key.EMPTY, 1, TIMEOUT, false), phase, action);
  }

  /// The same, as if the backup were too large to be checked first.
  RestoreJob.Result restoreInOnePass(Path backup, String phase, Runnable action) {
    return restore(
        backup,
        new RestoreJob.Options(Key.EMPTY, 1, TIMEOUT, false, 0, false, Key.EMPTY),
        phase,
        action);
  }

  RestoreJob.Result restore(
      Path backup, RestoreJob.Options options, String phase, Runnable action) {
    var progress =
        new ProgressListener() {
          @Override
          public void begin(String name, long totalUnits) {
            if (name.equals(phase)) {
              action.run();
            }
          }

          @Override
          public void advance(long units, long movedBytes) {}
        };

    try (var storage = Storages.openForeign(new StorageConfig(backup.toString(), ""), env);
        var http = JsonHttpClient.local(TIMEOUT)) {
      var admin = new HttpPdAdmin(new PdHttpClient(List.of(pd.clientAddress()), http));
      return new RestoreJob(connection, admin, env, options, progress).run(source(storage), "");
    }
  }

  private BackupSource source(StreamingStorage storage) {
    if (storage.read(BrMeta.NAME) == null) {
      return RestoreSource.full(storage);
    }
    var files = new BrFiles(storage, BrCipher.PLAINTEXT, env.disk());
    return BrSource.open(BrMeta.read(storage, files.cipher()), files, dir, null);
  }

  /// Makes the unfinished restore look as if it was killed before it recorded any part.
  void forgetFinishedParts() {
    var request =
        DeleteRangeRequest.newBuilder()
            .setKey(wire("/cairn/restore/part/"))
            .setRangeEnd(wire("/cairn/restore/part0"));
    var response =
        Futures.getUnchecked(
            connection.call(
                pd.clientAddress(), KVGrpc.getDeleteRangeMethod(), request.build(), TIMEOUT));
    assertThat(response.getDeleted()).isPositive();
  }

  PdClient pd() {
    return connection.pd();
  }

  /// The store's first response.
  BackupResponse send(BackupRequest.Builder request) {
    var channel = connection.channels().channel(store.address().toString());
    return Lists.newArrayList(BackupGrpc.newBlockingStub(channel).backup(request.build()))
        .getFirst();
  }

  long timestamp() {
    return PdClient.await(connection.pd().timestamp());
  }

  /// The start keys of all Regions but the first.
  List<Key> bounds() {
    return PdClient.await(connection.pd().scanRegions(ByteString.EMPTY, ByteString.EMPTY, 0))
        .stream()
        .map(region -> Key.of(region.getRegion().getStartKey().toByteArray()))
        .filter(key -> !key.isEmpty())
        .toList();
  }

  void rawPut(String key, String value, long ttl) {
    var request = RawPutRequest.newBuilder().setKey(wire(key)).setValue(wire(value)).setTtl(ttl);
    assertThat(
            call(key, TikvGrpc.getRawPutMethod(), to -> request.setContext(to).build()).getError())
        .isEmpty();
  }

  /// The value, or the empty string.
  String rawGet(String key) {
    var request = RawGetRequest.newBuilder().setKey(wire(key));
    var response = call(key, TikvGrpc.getRawGetMethod(), to -> request.setContext(to).build());
    assertThat(response.getError()).isEmpty();
    return response.getValue().toStringUtf8();
  }

  long rawTtl(String key) {
    var request = RawGetKeyTTLRequest.newBuilder().setKey(wire(key));
    return call(key, TikvGrpc.getRawGetKeyTTLMethod(), to -> request.setContext(to).build())
        .getTtl();
  }

  /// The newest value, or the empty string.
  String txnGet(String key) {
    var request = GetRequest.newBuilder().setKey(wire(key)).setVersion(timestamp());
    var response = call(key, TikvGrpc.getKvGetMethod(), to -> request.setContext(to).build());
    assertThat(response.hasError()).as("%s", response).isFalse();
    return response.getValue().toStringUtf8();
  }

  /// The errors of a read and of a flashback at a timestamp.
  List<String> errorsAt(String key, long timestamp) {
    var get = GetRequest.newBuilder().setKey(wire(key)).setVersion(timestamp);
    var flashback =
        PrepareFlashbackToVersionRequest.newBuilder()
            .setStartKey(wire(key))
            .setEndKey(wire(key + "0"))
            .setVersion(timestamp)
            .setStartTs(timestamp());
    return List.of(
        call(key, TikvGrpc.getKvGetMethod(), to -> get.setContext(to).build())
            .getError()
            .getAbort(),
        call(
                key,
                TikvGrpc.getKvPrepareFlashbackToVersionMethod(),
                to -> flashback.setContext(to).build())
            .getError());
  }

  /// Returns the error, or the empty string.
  String destroyRange(String start, String end) {
    var request =
        UnsafeDestroyRangeRequest.newBuilder().setStartKey(wire(start)).setEndKey(wire(end));
    return Futures.getUnchecked(
            connection.call(
                store.address().toString(),
                TikvGrpc.getUnsafeDestroyRangeMethod(),
                request.build(),
                TIMEOUT))
        .getError();
  }

  void post(String path, String json) {
    try (var http = JsonHttpClient.local(TIMEOUT)) {
      var _ =
          new PdHttpClient(List.of(pd.clientAddress()), http)
              .send("POST", path, PdHttpClient.parse(json.replace('\'', '"')));
    }
  }

  private <Q, R extends Message> R call(
      String key, MethodDescriptor<Q, R> method, Function<Context, Q> request) {
    boolean isEncoded = format == RawFormat.V2 || method.equals(TikvGrpc.getKvGetMethod());
    var stored =
        isEncoded ? ByteString.copyFrom(MemComparable.encode(wire(key).toByteArray())) : wire(key);
    while (true) {
      var route = PdClient.await(connection.regions().locate(stored));
      var context =
          route.context().toBuilder()
              .setApiVersion(format == RawFormat.V2 ? APIVersion.V2 : APIVersion.V1);
      var response =
          Futures.getUnchecked(
              connection.call(route.address(), method, request.apply(context.build()), TIMEOUT));
      if (!response.hasField(response.getDescriptorForType().findFieldByName("region_error"))) {
        return response;
      }
      connection.regions().invalidate(route, null);
    }
  }

  private static ByteString wire(String text) {
    return ByteString.copyFromUtf8(text);
  }

  @Override
  public void close() {
    connection.close();
    store.close();
    pd.close();
  }
}
