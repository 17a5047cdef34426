package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RawFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// The keys of another source that a filter selects. It reads only the parts that can have them.
public record FilteredSource(BackupSource whole, KeyFilter filter) implements BackupSource {
  /// Whether it has any key. Reads parts until it finds one.
  public boolean hasKeys() {
    var found = new AtomicBoolean();
    for (var part : parts()) {
      read(part, _ -> found.set(true));
      if (found.get()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public List<Part> parts() {
    return whole.parts().stream()
        .filter(part -> filter.overlaps(rawFormat(), part.range()))
        .toList();
  }

  @Override
  public void read(Part part, Consumer<List<BackupRecord>> sink) {
    var format = rawFormat();
    whole.read(
        part,
        records -> {
          var selected = records.stream().filter(one -> filter.selects(format, one)).toList();
          if (!selected.isEmpty()) {
            sink.accept(selected);
          }
        });
  }

  @Override
  public Origin origin() {
    return whole.origin();
  }

  @Override
  public RawFormat rawFormat() {
    return whole.rawFormat();
  }

  @Override
  public String formatAdvice() {
    return whole.formatAdvice();
  }

  @Override
  public long timestamp() {
    return whole.timestamp();
  }

  @Override
  public List<KeyRange> extent() {
    return whole.extent();
  }

  @Override
  public boolean coversTransactions() {
    return false;
  }

  @Override
  public RestoredDefinitions definitions() {
    return whole.definitions();
  }

  @Override
  public List<String> warnings() {
    return whole.warnings();
  }

  @Override
  public boolean checkFilesExist() {
    return whole.checkFilesExist();
  }
}
