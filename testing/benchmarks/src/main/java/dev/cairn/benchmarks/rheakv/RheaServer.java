package dev.cairn.benchmarks.rheakv;

import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.options.PlacementDriverOptions;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.options.RocksDBOptions;
import com.alipay.sofa.jraft.rhea.options.StoreEngineOptions;
import com.alipay.sofa.jraft.util.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// One RheaKV server with one Region. Like Cairn, it syncs its Raft log and not its engine.
///
/// Arguments: the data directory, the port, and all servers as `HOST:PORT,...`. Creates the file
/// `DIRECTORY.ready` once it serves.
public final class RheaServer {
  private RheaServer() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    var engine = new RocksDBOptions();
    engine.setDbPath(args[0] + "/db");
    engine.setSync(false);
    engine.setDisableWAL(true);
    var store = new StoreEngineOptions();
    store.setRocksDBOptions(engine);
    store.setRaftDataPath(args[0] + "/raft");
    store.setServerAddress(new Endpoint("127.0.0.1", Integer.parseInt(args[1])));
    store.getCommonNodeOptions().getRaftOptions().setSync(true);
    var placement = new PlacementDriverOptions();
    placement.setFake(true);
    var options = new RheaKVStoreOptions();
    options.setInitialServerList(args[2]);
    options.setStoreEngineOptions(store);
    options.setPlacementDriverOptions(placement);
    if (!new DefaultRheaKVStore().init(options)) {
      throw new IllegalStateException("RheaKV did not start");
    }
    Files.createFile(Path.of(args[0] + ".ready"));
    Thread.currentThread().join();
  }
}
