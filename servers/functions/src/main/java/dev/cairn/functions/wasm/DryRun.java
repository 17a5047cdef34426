package dev.cairn.functions.wasm;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.functions.CallContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The context of warm-up calls: one key that does not exist, and writes that are dropped.
final class DryRun implements CallContext {
  @Override
  public ByteString argument() {
    return ByteString.EMPTY;
  }

  @Override
  public String caller() {
    return "";
  }

  @Override
  public List<Key> keys() {
    return List.of(Key.of("key"));
  }

  @Override
  public byte @Nullable [] get(Key key) {
    return null;
  }

  @Override
  public @Nullable Key seek(Key from) {
    return null;
  }

  @Override
  public void scan(boolean reverse, Visitor visitor) {}

  @Override
  public void put(Key key, byte[] value, long ttlSeconds) {}

  @Override
  public void update(Key key, byte[] value, long ttlSeconds) {}

  @Override
  public void delete(Key key) {}

  @Override
  public void chargeCpu(long nanos) {}
}
