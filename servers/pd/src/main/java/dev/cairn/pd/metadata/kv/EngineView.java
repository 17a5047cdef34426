package dev.cairn.pd.metadata.kv;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the metadata from an engine's `default` column family.
public record EngineView(Reads reads) implements MetaView {
  private static final ColumnFamily FAMILY = ColumnFamily.DEFAULT;

  @Override
  public byte @Nullable [] get(Key key) {
    return reads.get(FAMILY, key.bytes());
  }

  @Override
  public List<Entry> range(KeyRange range, int limit) {
    var entries = new ArrayList<Entry>();
    try (var cursor = reads.cursor(FAMILY, range)) {
      for (boolean valid = cursor.seekToFirst();
          valid && entries.size() < limit;
          valid = cursor.next()) {
        entries.add(new Entry(Key.of(cursor.key()), cursor.value()));
      }
    }
    return entries;
  }
}
