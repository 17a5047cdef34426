package dev.cairn.compat.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.cairn.engine.replicated.RawFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.params.provider.Arguments;

/// The recorded releases, each a directory in `testing/compat/releases`.
public final class Releases {
  /// All releases, oldest first.
  public static final List<String> ALL = List.of("0.1", "0.2", "0.3", "0.4", "0.5");

  /// The release whose documented names are recorded, in `names.txt` and `kvproto.txt`.
  public static final String PREVIOUS = ALL.getLast();

  /// The releases that have backups, exports and sagas.
  static final List<String> WITH_APPLICATION = ALL.subList(1, ALL.size());

  /// The releases that also have `features.zip` and `files.zip`.
  public static final List<String> WITH_FEATURES = ALL.subList(2, ALL.size());

  /// The releases that also have `operations.zip` and `http.txt`.
  public static final List<String> WITH_OPERATIONS = ALL.subList(3, ALL.size());

  /// The releases that also have `histories.zip`.
  static final List<String> WITH_HISTORIES = ALL.subList(4, ALL.size());

  private Releases() {}

  /// The directory of a release's recorded files.
  public static Path directory(String release) {
    return Path.of("../../testing/compat/releases", release);
  }

  /// Each of these releases with each raw format.
  static Stream<Arguments> withFormats(List<String> releases) {
    return releases.stream()
        .flatMap(release -> Stream.of(RawFormat.values()).map(f -> Arguments.of(release, f)));
  }

  /// Unpacks the directory of one raw format from a release's archive, and returns it.
  static Path unpack(String release, String archive, RawFormat format, Path into)
      throws IOException {
    return unpack(release, archive, format.name(), into);
  }

  /// Unpacks one top-level directory of a release's archive, and returns it.
  public static Path unpack(String release, String archive, String name, Path into)
      throws IOException {
    try (var zip = new ZipInputStream(Files.newInputStream(directory(release).resolve(archive)))) {
      for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.getName().startsWith(name + "/")) {
          var target = into.resolve(entry.getName());
          if (entry.isDirectory()) {
            Files.createDirectories(target);
          } else {
            Files.copy(zip, target);
          }
        }
      }
    }
    return into.resolve(name);
  }

  /// The bytes of each file with this suffix below a directory. Freshly flushed SST files are not
  /// compressed, so values can be searched for.
  static List<String> contents(Path directory, String suffix) throws IOException {
    var contents = new ArrayList<String>();
    try (var files = Files.walk(directory)) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        if (file.toString().endsWith(suffix)) {
          contents.add(Files.readString(file, ISO_8859_1));
        }
      }
    }
    return contents;
  }
}
