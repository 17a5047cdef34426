package dev.cairn.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.full.BackupVerifier;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.store.config.StorageSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.tikvpb.TikvGrpc;

/// A PD and stores in this process, with the requests that the tests of full backup need.
final class FullBackupFixture implements AutoCloseable {
  private static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Env env = SystemEnv.create();
  private final Path dir;
  private final RawFormat format;
  private final PdServer pd;
  private final List<StoreServer> stores = new ArrayList<>();
  private final ClusterConnection connection;

  FullBackupFixture(Path dir, RawFormat format) {
    this(dir, format, UnaryOperator.identity());
  }

  /// @param storeEnv gives the environment of the first store
  FullBackupFixture(Path dir, RawFormat format, UnaryOperator<Env> storeEnv) {
    this.dir = dir;
    this.format = format;
    this.pd = PdServer.start(env, PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0"));
    addStore(storeEnv.apply(env));
    this.connection = ClusterConnection.connect(List.of(pd.clientAddress()), TIMEOUT, 1);
  }

  StoreServer addStore(Env storeEnv) {
    var config =
        StoreServerConfig.DEFAULT
            .withAddresses(ANY_PORT, ANY_PORT)
            .withStorage(StorageSettings.DEFAULT.withRawFormat(format))
            .withPdEndpoints(List.of(pd.clientAddress()))
            .withDataDir(dir.resolve("store-" + stores.size()));
    stores.add(StoreServer.start(storeEnv, config));
    return stores.getLast();
  }

  /// An environment in which the paths below `shared` lead to `own` instead.
  Env redirecting(Path shared, Path own) {
    var disk =
        (Disk)
            Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (_, method, arguments) -> {
                  for (int i = 0; arguments != null && i < arguments.length; i++) {
                    if (arguments[i] instanceof Path path && path.startsWith(shared)) {
                      arguments[i] = own.resolve(shared.relativize(path));
                    }
                  }
                  try {
                    return method.invoke(env.disk(), arguments);
                  } catch (InvocationTargetException e) {
                    throw e.getCause();
                  }
                });
    return new Env(env.clock(), env.random(), disk, env.loops());
  }

  /// A copy of `env` in which the files that are `unreadable` cannot be opened for reading.
  static Env failingReads(Env env, Predicate<Path> unreadable) {
    return failing(env, "openForRead", unreadable, "Input/output error");
  }

  /// A copy of `env` in which the files that have `noRoom` cannot be written.
  static Env failingWrites(Env env, Predicate<Path> noRoom) {
    return failing(env, "openForWrite", noRoom, "No space left on device");
  }

  private static Env failing(Env env, String call, Predicate<Path> fails, String error) {
    var disk =
        (Disk)
            Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (_, method, arguments) -> {
                  if (method.getName().equals(call) && fails.test((Path) arguments[0])) {
                    throw new IOException(error);
                  }
                  try {
                    return method.invoke(env.disk(), arguments);
                  } catch (InvocationTargetException e) {
                    throw e.getCause();
                  }
                });
    return new Env(env.clock(), env.random(), disk, env.loops());
  }

  Env env() {
    return env;
  }

  ClusterConnection connection() {
    return connection;
  }

  StoreServer firstStore() {
    return stores.getFirst();
  }

  long now() {
    return PdClient.await(connection.pd().timestamp());
  }

  /// Runs a command that needs no cluster, and returns both output streams.
  static String offline(int code, String... arguments) {
    var out = new StringWriter();
    var err = new StringWriter();
    int actual =
        Main.run(new Console(new PrintWriter(out, true), new PrintWriter(err, true)), arguments);
    assertThat(actual).as("%s%s", out, err).isEqualTo(code);
    return List.of(arguments).contains("--json") ? out.toString() : out + err.toString();
  }

  String cairn(int code, String... arguments) {
    return offline(
        code,
        Stream.concat(Stream.of(arguments), Stream.of("--pd", pd.clientAddress()))
            .toArray(String[]::new));
  }

  String pdAddress() {
    return pd.clientAddress();
  }

  /// Repeats a request to the key's leader until it has no Region error, and expects no other.
  void send(
      String key, boolean encoded, BiFunction<TikvGrpc.TikvBlockingStub, Context, Message> call) {
    var stored =
        ByteString.copyFrom(
            encoded ? MemComparable.encode(Key.of(key).bytes()) : Key.of(key).bytes());
    while (true) {
      var found = PdClient.await(connection.pd().region(stored)).orElse(null);
      if (found != null && found.hasLeader()) {
        var leader =
            stores.stream()
                .filter(store -> store.storeId() == found.getLeader().getStoreId())
                .findAny()
                .orElseThrow();
        var context =
            Context.newBuilder()
                .setRegionId(found.getRegion().getId())
                .setRegionEpoch(found.getRegion().getRegionEpoch())
                .setPeer(found.getLeader())
                .setApiVersion(format == RawFormat.V2 ? APIVersion.V2 : APIVersion.V1);
        var response =
            call.apply(
                TikvGrpc.newBlockingStub(
                    connection.channels().channel(leader.address().toString())),
                context.build());
        var fields =
            response.getAllFields().keySet().stream().map(field -> field.getName()).toList();
        if (!fields.contains("region_error")) {
          assertThat(fields).as("%s", response).doesNotContain("error", "errors");
          return;
        }
      }
    }
  }

  void rawPut(String key, String value) {
    send(
        key,
        format == RawFormat.V2,
        (stub, context) ->
            stub.rawPut(
                RawPutRequest.newBuilder()
                    .setContext(context)
                    .setKey(bytes(key))
                    .setValue(bytes(value))
                    .build()));
  }

  /// A prewrite's options.
  ///
  /// @param pushable whether a reader may push its commit ts
  record Txn(String primary, long startTs, long ttlMillis, boolean pushable) {}

  /// An empty value deletes the key.
  void prewrite(Txn txn, String key, String value) {
    var request =
        PrewriteRequest.newBuilder()
            .setPrimaryLock(bytes(txn.primary()))
            .setStartVersion(txn.startTs())
            .setLockTtl(txn.ttlMillis())
            .setMinCommitTs(txn.pushable() ? txn.startTs() + 1 : 0);
    request
        .addMutationsBuilder()
        .setOp(value.isEmpty() ? Op.Del : Op.Put)
        .setKey(bytes(key))
        .setValue(bytes(value));
    send(key, true, (stub, context) -> stub.kvPrewrite(request.setContext(context).build()));
  }

  /// Returns the commit ts.
  long commit(Txn txn, String key) {
    var request =
        CommitRequest.newBuilder()
            .setStartVersion(txn.startTs())
            .setCommitVersion(now())
            .addKeys(bytes(key));
    send(key, true, (stub, context) -> stub.kvCommit(request.setContext(context).build()));
    return request.getCommitVersion();
  }

  long put(String key, String value) {
    var txn = new Txn(key, now(), 3000, true);
    prewrite(txn, key, value);
    return commit(txn, key);
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  FullManifest manifest(Path location) {
    try (var storage = Storages.open(new StorageConfig(location.toString(), ""), env)) {
      return new BackupVerifier(storage).manifest();
    }
  }

  /// Verifies a backup, and returns its records as `key=value@commitTs` and `raw key=value`.
  List<String> records(Path location) {
    offline(Exit.OK, "backup", "verify", "--storage", location.toString());
    return records(
        location,
        manifest(location).segments().stream()
            .flatMap(segment -> segment.files().stream())
            .toList());
  }

  List<String> records(Path location, List<FileRef> files) {
    try (var storage = Storages.open(new StorageConfig(location.toString(), ""), env)) {
      return files.stream()
          .flatMap(file -> RecordFile.read(storage, file).stream())
          .flatMap(batch -> batch.records().stream())
          .map(this::describe)
          .toList();
    }
  }

  private String describe(BackupRecord record) {
    return switch (record) {
      case BackupRecord.Version(var key, var commitTs, var value, _, _) ->
          text(MemComparable.decode(key.bytes())) + "=" + text(value) + "@" + commitTs;
      case BackupRecord.Raw(_, var key, var value) ->
          "raw "
              + text(format == RawFormat.V2 ? MemComparable.decode(key.bytes()) : key.bytes())
              + "="
              + text(format.value(value));
      default -> record.toString();
    };
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    connection.close();
    stores.forEach(StoreServer::close);
    pd.close();
  }
}
