package dev.cairn.store.split;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Settings;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.store.config.RaftstoreSettings;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SplitCheckTriggerTest {
  @Test
  void aCheckIsDueOnceTheCheckDiffIsWritten() {
    var raftstore = ConfigRecords.with(RaftstoreSettings.DEFAULT, "region-split-check-diff=20");
    var trigger =
        new SplitCheckTrigger(Settings.defaultsWith(raftstore), SystemEnv.create().clock());
    assertThat(trigger.tryBegin()).isTrue();
    trigger.onChecked();

    trigger.onCommitted(List.of(entry(19)));
    assertThat(trigger.tryBegin()).isFalse();
    trigger.onCommitted(List.of(entry(1)));
    assertThat(trigger.tryBegin()).isTrue();
  }

  private static Entry entry(int bytes) {
    return new Entry(1, 1, EntryKind.NORMAL, new byte[bytes]);
  }
}
