package dev.cairn.cli.backup;

import static dev.cairn.cli.backup.BrBackupBuilder.pair;
import static dev.cairn.cli.backup.BrBackupBuilder.ttlPair;
import static dev.cairn.cli.backup.BrBackupBuilder.wire;
import static dev.cairn.cli.backup.FullBackupFixture.offline;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cli.terminal.Exit;
import dev.cairn.mvcc.record.WriteRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import kvproto.backup.BackupMeta;
import kvproto.backup.BackupMode;
import kvproto.kvrpcpb.APIVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands on BR's backups that need no cluster, or fail before they use one.
final class BrVerifyTest {
  private static final long BACKUP_TS = 1_700_000_000_000L << 18;
  private static final String KEY = "0123456789abcdef".repeat(3);

  @TempDir private Path dir;

  private BrBackupBuilder raw(String name) {
    return BrBackupBuilder.raw(dir.resolve(name), APIVersion.V1, "a", "z")
        .file("default", "m", "z", pair("m", "2"), pair("n", ""))
        .file("default", "a", "c", pair("a", "1"));
  }

  private BrBackupBuilder txn(String name) {
    return BrBackupBuilder.txn(dir.resolve(name), BACKUP_TS)
        .versions("", "m", Map.of("a", "", "b", "v".repeat(256)))
        .versions("m", "", Map.of("x", "v".repeat(1000)));
  }

  private static String verify(int code, String backup, String... flags) {
    var line = new ArrayList<>(List.of("backup", "verify", "--storage", backup));
    line.addAll(List.of(flags));
    return offline(code, line.toArray(String[]::new));
  }

  private static String refusal(BrBackupBuilder backup, Consumer<BackupMeta.Builder> change) {
    return verify(Exit.FAILED, backup.with(change).finish());
  }

  @Test
  void bothVersionsOfTheManifestAreRead() throws IOException {
    var scratch = Files.createDirectory(dir.resolve("scratch"));
    assertThat(verify(Exit.OK, raw("raw").finish(), "--temp-dir", scratch.toString()))
        .contains("intact", "br-raw", "3 raw pairs", "backup ts:  none", "raw format: V1\n");
    assertThat(scratch).isEmptyDirectory();

    var indexed = txn("txn").indexed().finish();
    assertThat(verify(Exit.OK, indexed, "--json")).contains("br-txn", "2023-11-14");
    var metaFile = Path.of(indexed, "backupmeta.datafile.000000001");
    Files.write(metaFile, new byte[0]);
    assertThat(verify(Exit.FAILED, indexed)).contains("datafile", "SHA-256");
    Files.delete(metaFile);
    assertThat(verify(Exit.FAILED, indexed)).contains("datafile", "missing");
  }

  @Test
  void anEncryptedBackupNeedsItsKeyWhichNoMessageShows() throws IOException {
    var backup =
        BrBackupBuilder.txn(dir.resolve("secret"), BACKUP_TS)
            .encryptedWith(KEY)
            .versions("", "", Map.of("a", "1"))
            .indexed()
            .finish();
    var keyFile = Files.writeString(dir.resolve("key"), "\uFEFF" + KEY + "\r\n").toString();
    verify(Exit.OK, backup, "--crypter.key-file", keyFile);
    verify(Exit.OK, backup, "--crypter.method=AES192-CTR", "--crypter.key", KEY);

    assertThat(verify(Exit.FAILED, backup)).contains("encrypted", "--crypter.key-file");
    var errors =
        Map.of(
            List.of("--crypter.key", KEY.substring(16)), "another key",
            List.of("--crypter.key", KEY + "g"), "hexadecimal digits",
            List.of("--crypter.key-file", KEY), "does not name a file",
            List.of("--crypter.method", KEY), "needs --crypter.key-file",
            List.of("--crypter.method=aes128-ctr", "--crypter.key", KEY), "must be aes192-ctr",
            List.of("--key-file", keyFile), "goes in --crypter.key-file");
    errors.forEach((flags, error) ->
        assertThat(verify(Exit.FAILED, backup, flags.toArray(String[]::new)))
            .contains(error)
            .doesNotContain("0123456789abcdef"));
    assertThat(verify(Exit.FAILED, raw("plain").finish(), "--crypter.key", KEY))
        .contains("not encrypted");
  }

  @Test
  void aDamagedOrMissingFileIsNamed() throws IOException {
    var backup = raw("raw").finish();
    for (var name : List.of("1/0.sst", "1/1.sst")) {
      var file = Path.of(backup, name);
      byte[] intact = Files.readAllBytes(file);
      byte[] altered = intact.clone();
      altered[3] ^= 1;
      Files.write(file, altered);
      assertThat(verify(Exit.FAILED, backup)).contains(name, "SHA-256", "is damaged");
      Files.write(file, Arrays.copyOf(intact, intact.length - 1));
      assertThat(verify(Exit.FAILED, backup)).contains(name, "truncated");
      Files.delete(file);
      assertThat(verify(Exit.FAILED, backup)).contains(name, "missing", "one directory");
      Files.write(file, intact);
    }
  }

  @Test
  void aManifestThatIsCutInItsListOfFilesIsRefused() throws IOException {
    var backup = txn("txn").finish();
    var manifest = Path.of(backup, "backupmeta");
    var whole = BackupMeta.parseFrom(Files.readAllBytes(manifest));
    var start = BackupMeta.newBuilder().setClusterId(7).addFiles(whole.getFiles(0)).build();
    for (int length : List.of(0, start.getSerializedSize(), start.getSerializedSize() + 5)) {
      Files.write(manifest, Arrays.copyOf(whole.toByteArray(), length));
      assertThat(verify(Exit.FAILED, backup)).contains("backupmeta", "damaged");
    }
    Files.delete(manifest);
    assertThat(verify(Exit.FAILED, backup)).contains("no complete backup of BR");
  }

  @Test
  void aManifestMustAgreeWithItsFiles() {
    assertThat(refusal(txn("a"), meta -> meta.getFilesBuilder(1).setCrc64Xor(1)))
        .contains("1/1.sst", "crc64xor");
    assertThat(refusal(txn("b"), meta -> meta.getFilesBuilder(0).setTotalKvs(2)))
        .contains("has 1 pairs");
    assertThat(refusal(txn("c"), meta -> meta.removeFiles(1))).contains("lacks the value");
    assertThat(refusal(txn("d"), meta -> meta.removeFiles(0))).contains("no write file");
    assertThat(refusal(raw("e"), meta -> meta.getFilesBuilder(0).setEndKey(wire("n"))))
        .contains("outside its range");
    assertThat(refusal(raw("f"), meta -> meta.getFilesBuilder(1).setEndKey(wire("n"))))
        .contains("overlap");
    assertThat(refusal(raw("g"), meta -> meta.getFilesBuilder(0).clearEndKey()))
        .contains("outside the range that was backed up");
    assertThat(refusal(raw("h"), meta -> meta.getFilesBuilder(0).clearCf()))
        .contains("column family");
    assertThat(refusal(raw("i"), meta -> meta.getFilesBuilder(0).setName("../h/1/0.sst")))
        .contains("../h/1/0.sst");
    assertThat(refusal(raw("j"), meta -> meta.setApiVersion(APIVersion.V2)))
        .contains("no raw keys of API V2");
    assertThat(refusal(raw("k"), meta -> meta.setVersion(2))).contains("version 2");
    assertThat(refusal(raw("l"), meta -> meta.setMode(BackupMode.FILE))).contains("engine files");
  }

  @Test
  void aFullBackupHasNoDeletion() {
    var deletion = WriteRecord.of(WriteRecord.Kind.DELETE, 10, null).encode();
    var pair = new BrBackupBuilder.Pair(BrBackupBuilder.version("a", 11), deletion, "a");
    var backup = BrBackupBuilder.txn(dir, BACKUP_TS).file("write", "", "", pair).finish();

    assertThat(verify(Exit.FAILED, backup)).contains("other than a put");
  }

  @Test
  void whetherValuesHaveTtlsIsShownByTheSumsOrMustBeGiven() {
    var counted =
        BrBackupBuilder.raw(dir, APIVersion.V1, "", "")
            .file("default", "", "", ttlPair("k", "v", 0));
    assertThat(verify(Exit.OK, counted.finish())).contains("raw format: V1TTL");
    assertThat(verify(Exit.FAILED, counted.finish(), "--source-format", "v1"))
        .contains("has format v1ttl");

    // TiKV 5 counts the expiry time, and lists no CRC.
    var old = counted.with(meta -> meta.getFilesBuilder(0).clearCrc64Xor().setTotalBytes(10));
    assertThat(verify(Exit.FAILED, old.finish()))
        .contains("--source-format v1ttl")
        .doesNotContain("damaged");
    assertThat(verify(Exit.OK, old.finish(), "--source-format=v1ttl")).contains("V1TTL");
    assertThat(verify(Exit.OK, old.finish(), "--source-format=v1")).doesNotContain("V1TTL");
    assertThat(verify(Exit.FAILED, old.finish(), "--source-format=3")).contains("v1, v1ttl or v2");
  }

  @Test
  void backupsThatOnlyBrRestoresAreRefusedButVerifiedAndListed() throws IOException {
    var sql = txn("sql").with(meta -> meta.clearIsTxnKv().addSchemasBuilder()).finish();
    var incremental = txn("more").with(meta -> meta.setStartVersion(5)).finish();
    var log =
        BrBackupBuilder.txn(dir.resolve("log"), 0)
            .with(meta -> meta.clearIsTxnKv().setStartVersion(5))
            .finish();
    Map.of(sql, "'br restore'", incremental, "incremental", log, "log backup")
        .forEach((backup, error) ->
            assertThat(offline(Exit.FAILED, "restore", "full", "--storage", backup))
                .contains(error));
    assertThat(verify(Exit.OK, sql)).contains("br-sql", "only BR restores");

    Files.delete(Path.of(raw("unfinished").finish(), "backupmeta"));
    var raw = raw("raw").finish();
    assertThat(offline(Exit.OK, "backup", "list", "--storage", dir.toString()))
        .containsPattern("raw +complete +- +- +3 .* br-raw")
        .containsPattern("unfinished +unfinished")
        .contains("br-sql", "br-txn-incremental")
        .doesNotContain("log");
    Files.delete(Path.of(raw, "1/0.sst"));
    assertThat(offline(Exit.FAILED, "backup", "list", "--storage", raw)).contains("damaged");
  }
}
