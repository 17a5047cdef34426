package dev.cairn.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RawFormat;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The JSON in these tests is format version 1, which existing backups contain.
final class JsonFileTest {
  private static final KeyRange RANGE = new KeyRange(Key.of(new byte[] {0, -1}), Key.EMPTY);
  private static final Position POSITION = new Position(1, 2, 3);
  private static final List<FileRef> FILES = List.of(new FileRef("data/f", 4, -5, 6, 7, true));
  private static final LogHeader HEADER = new LogHeader(-1, RawFormat.V1TTL, "t", 2, 3);
  private static final String HEADER_JSON =
      "{'clusterId':-1,'rawFormat':'V1TTL','task':'t','startTs':2,'truncatedTs':3}";

  private final MemoryStorage storage = new MemoryStorage();

  private static String json(String text) {
    return text.replaceAll("\\s", "").replace('\'', '"');
  }

  private void assertFormat(Record manifest, String expected) {
    JsonFile.write(storage, "m", manifest);
    assertThat(Envelope.open(Envelope.Kind.JSON, storage.read("m"), ""))
        .asString(UTF_8)
        .isEqualTo(json(expected));
    assertThat(JsonFile.read(storage, "m", manifest.getClass())).isEqualTo(manifest);
  }

  private void assertRefused(String text, Class<? extends Record> type) {
    byte[] payload = json(text).getBytes(UTF_8);
    storage.write("m", Envelope.seal(Envelope.Kind.JSON, payload, payload.length));
    assertThatThrownBy(() -> JsonFile.read(storage, "m", type), "%s", text)
        .isInstanceOf(StorageException.class)
        .hasMessageStartingWith("m in memory is");
  }

  @Test
  void aFullManifestKeepsItsFormat() {
    var keyspace = new FullManifest.Keyspace(4, "k", "ENABLED", Map.of("a", "b"));
    var segment = new FullManifest.Segment(RANGE, POSITION, 5, FILES, List.of());
    assertFormat(
        new FullManifest(1, RawFormat.V2, 2, 3, List.of(keyspace), List.of(segment), List.of()),
        """
        {'clusterId':1,'rawFormat':'V2','backupTs':2,'finishedTs':3,
         'keyspaces':[{'id':4,'name':'k','state':'ENABLED','config':{'a':'b'}}],
         'segments':[{'range':{'start':'00ff','end':''},
           'position':{'version':1,'index':2,'ordinal':3},'rawPairs':5,
           'files':[{'name':'data/f','size':4,'checksum':-5,'records':6,'dataBytes':7,
             'hasRangeDeletions':true}]}]}
        """);
    assertThat(FullManifest.NAME).isEqualTo("backup.meta");
  }

  @Test
  void aFlushManifestKeepsItsFormat() {
    var images = List.of(new FlushManifest.Image(RANGE, POSITION, 5));
    var checkpoints = List.of(new FlushManifest.Checkpoint(RANGE, 6));
    var flush = new FlushManifest(1, 12, 255, 4, List.of(), images, checkpoints, "p", 3);
    assertFormat(
        flush,
        """
        {'taskStartTs':1,'store':12,'flushTs':255,'maxTs':4,'files':[],
         'images':[{'range':{'start':'00ff','end':''},
           'position':{'version':1,'index':2,'ordinal':3},'stamp':5}],
         'checkpoints':[{'range':{'start':'00ff','end':''},'ts':6}],'previous':'p',
         'scannedFromTs':3}
        """);
    assertThat(flush.objectName()).isEqualTo("log/meta/00000000000000ff-12");
  }

  @Test
  void aLogInventoryKeepsItsFormat() {
    var inventory =
        new LogInventory(
            1,
            12,
            255,
            300,
            301,
            List.of(new LogInventory.Definitions(2, 3)),
            List.of(new DestroyedRange(RANGE, 4)));
    assertFormat(
        inventory,
        """
        {'taskStartTs':1,'store':12,'sinceTs':255,'flushTs':300,'maxTs':301,
         'definitions':[{'sinceTs':2,'ts':3}],
         'destroyed':[{'range':{'start':'00ff','end':''},'ts':4}]}
        """);
    assertThat(inventory.objectName()).isEqualTo("log/inventory/12/00000000000000ff");
  }

  @Test
  void aLogHeaderKeepsItsFormat() {
    assertFormat(HEADER, HEADER_JSON);
    assertThat(LogHeader.NAME).isEqualTo("log/task.meta");
  }

  @Test
  void aMissingFileIsNull() {
    assertThat(JsonFile.read(storage, "m", LogHeader.class)).isNull();
  }

  @Test
  void everyTruncationAndAFlippedBitInEveryByteAreReported() {
    JsonFile.write(storage, "m", HEADER);
    byte[] intact = storage.read("m");
    for (int i = 0; i < intact.length; i++) {
      byte[] flipped = intact.clone();
      flipped[i] ^= (byte) (1 << (i % 8));
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, i))) {
        storage.write("m", damaged);
        assertThatThrownBy(() -> JsonFile.read(storage, "m", LogHeader.class))
            .isInstanceOf(StorageException.class);
      }
    }
  }

  @Test
  void invalidJsonWithAValidChecksumIsReported() {
    for (var text :
        List.of(
            "",
            "null",
            "{}",
            "[]",
            HEADER_JSON + "{}",
            HEADER_JSON.replace("'t'", "null"),
            HEADER_JSON.replace(":2", ":null"),
            HEADER_JSON.replace("V1TTL", "V9"),
            HEADER_JSON.replace("}", ",'unknown':1}"))) {
      assertRefused(text, LogHeader.class);
    }
    assertRefused(HEADER_JSON, FullManifest.class);
    assertRefused("{'start':'xy','end':''}", KeyRange.class);
    assertRefused("{'start':'02','end':'01'}", KeyRange.class);
    assertRefused(
        "{'id':1,'name':'k','state':'s','config':{'a':null}}", FullManifest.Keyspace.class);
    assertRefused(
        "{'clusterId':1,'rawFormat':'V1','backupTs':2,'finishedTs':3,'keyspaces':[],"
            + "'segments':[null]}",
        FullManifest.class);
  }
}
