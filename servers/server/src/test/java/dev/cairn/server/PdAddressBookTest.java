package dev.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.multiraft.transport.AddressBook.StoreAddress;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdClientConfig;
import dev.cairn.rpc.testing.FakePd;
import dev.cairn.server.pd.PdAddressBook;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import kvproto.metapb.Store;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class PdAddressBookTest {
  private final Env env = SystemEnv.create();
  private final EventLoops eventLoops = EventLoops.open("test", 1);
  private final ChannelPool channels =
      new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT);
  private final FakePd pd = new FakePd();
  private final PdClient client =
      PdClient.open(
          env,
          channels,
          PdClientConfig.of(List.of(pd.address())).withCallTimeout(Duration.ofMinutes(1)));
  private final ManualClock clock = new ManualClock();
  private final AtomicBoolean isPdSilent = new AtomicBoolean();
  private final PdAddressBook book = new PdAddressBook(client, clock, isPdSilent::get);

  @AfterEach
  void close() {
    client.close();
    channels.close();
    pd.close();
    eventLoops.close();
  }

  private StoreAddress find(long store) {
    var found = new CompletableFuture<StoreAddress>();
    book.find(store, found::complete);
    return found.join();
  }

  private void advanceOneMinute() {
    clock.advanceMonotonic(Duration.ofMinutes(1));
  }

  @Test
  void aMovedStoreIsFoundAndTheLastAddressIsUsedWhilePdFails() {
    pd.setStore(4, "h4:1");
    assertThat(find(4)).isEqualTo(new StoreAddress.At("h4:1"));
    pd.setStore(4, "h5:1");
    advanceOneMinute();
    assertThat(find(4)).isEqualTo(new StoreAddress.At("h5:1"));
    pd.failWith = Status.INTERNAL;
    advanceOneMinute();
    assertThat(find(4)).isEqualTo(new StoreAddress.At("h5:1"));
    assertThat(find(5)).isInstanceOf(StoreAddress.Unknown.class);
  }

  @Test
  void aKnownAddressDoesNotWaitForASilentPdButIsStillRefreshed() {
    pd.setStore(4, "h4:1");
    assertThat(find(4)).isEqualTo(new StoreAddress.At("h4:1"));
    pd.setStore(4, "h5:1");
    isPdSilent.set(true);
    advanceOneMinute();
    assertThat(find(4)).isEqualTo(new StoreAddress.At("h4:1"));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          advanceOneMinute();
          return find(4).equals(new StoreAddress.At("h5:1"));
        });
  }

  @Test
  void thePeerAddressIsPreferred() {
    pd.stores.put(
        4L, Store.newBuilder().setId(4).setAddress("h4:1").setPeerAddress("inner:1").build());
    assertThat(find(4)).isEqualTo(new StoreAddress.At("inner:1"));
  }

  @Test
  void anUnknownStoreIsLookedUpAgainButATombstoneIsNot() {
    assertThat(find(4)).isEqualTo(new StoreAddress.Unregistered(4));
    pd.setStore(4, "h4:1");
    advanceOneMinute();
    assertThat(find(4)).isEqualTo(new StoreAddress.At("h4:1"));
    pd.remove(4);
    advanceOneMinute();
    assertThat(find(4)).isEqualTo(new StoreAddress.Removed());
    pd.setStore(4, "h4:1");
    advanceOneMinute();
    assertThat(find(4)).isEqualTo(new StoreAddress.Removed());
  }
}
