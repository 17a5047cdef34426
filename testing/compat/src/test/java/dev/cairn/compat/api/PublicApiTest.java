package dev.cairn.compat.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.compat.data.Releases;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import javassist.ClassPool;
import javassist.CtNewMethod;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.FieldSource;

/// Programs written against a release still compile and link. See [ApiRecorder].
@ParameterizedClass
@FieldSource("dev.cairn.compat.data.Releases#WITH_JAVA_API")
final class PublicApiTest {
  private static final Pattern SPRING = Pattern.compile("org\\.springframework\\..*");

  private final ClassPool current = new ClassPool(true);
  private final Path release;

  @TempDir private Path temp;

  PublicApiTest(String release) {
    this.release = Releases.directory(release);
  }

  @Test
  void publicTypesAreSourceAndBinaryCompatible() throws IOException {
    assertThat(incompatibilities()).isEmpty();
  }

  @Test
  void aRemovedMethodARemovedConstructorAndANewAbstractMethodAreReported() throws Exception {
    var client = current.get("dev.cairn.cli.raw.RawClient");
    client.removeMethod(client.getDeclaredMethod("delete"));
    var peers = current.get("dev.cairn.pd.PdPeers");
    for (var constructor : peers.getConstructors()) {
      peers.removeConstructor(constructor);
    }
    var check = current.get("dev.cairn.net.ready.ReadyCheck");
    check.addMethod(CtNewMethod.make("public abstract void added();", check));

    assertThat(incompatibilities())
        .containsPattern("REMOVED METHOD.* delete\\(")
        .containsPattern("REMOVED CONSTRUCTOR.* PdPeers\\(")
        .containsPattern("NEW METHOD.* added\\(");
  }

  @Test
  void kvprotoKeepsItsClassesFieldsValuesAndMethods() throws Exception {
    var lines = Files.readAllLines(release.resolve("kvproto.txt"));
    assertThat(lines).isNotEmpty();
    for (var line : lines) {
      var words = List.of(line.split(" ", -1));
      assertThat(KvprotoListing.members(words.getFirst()))
          .as(words.getFirst())
          .containsAll(words.subList(1, words.size()));
    }
  }

  /// japicmp's report of incompatible changes; empty if there are none.
  private String incompatibilities() throws IOException {
    var released = release.resolve("api.jar");
    var types =
        ApiRecorder.classNames(List.of(released.toString())).stream()
            .map(current::getOrNull)
            .filter(Objects::nonNull)
            .toList();
    var built = Files.write(temp.resolve("current.jar"), ApiRecorder.jar(types));
    var comparison = new JarArchiveComparatorOptions();
    comparison.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    comparison.setNoAnnotations(true);
    // Only the starter's own jar is on the class path.
    comparison.getIgnoreMissingClasses().setIgnoreMissingClassRegularExpression(List.of(SPRING));
    var changes =
        new ArrayList<>(
            new JarArchiveComparator(comparison)
                .compare(
                    new JApiCmpArchive(released.toFile(), "released"),
                    new JApiCmpArchive(built.toFile(), "current")));
    changes.removeIf(type -> type.isBinaryCompatible() && type.isSourceCompatible());
    var output = Options.newDefault();
    output.setOutputOnlyModifications(true);
    return changes.isEmpty() ? "" : new StdoutOutputGenerator(output, changes).generate();
  }
}
