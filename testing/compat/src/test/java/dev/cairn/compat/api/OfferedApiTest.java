package dev.cairn.compat.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.compat.data.Releases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import javassist.ClassPool;
import javassist.bytecode.MethodInfo;
import org.junit.jupiter.api.Test;

/// The list of public types, and what [ApiRecorder] makes of it.
final class OfferedApiTest {
  private final ClassPool current = new ClassPool(true);
  private final OfferedApi offered;

  OfferedApiTest() throws IOException {
    offered = new OfferedApi(Path.of("public-types.txt"), Path.of("../.."));
  }

  @Test
  void theListHasTheReleasedTypesAndOnlyPublicOnesWithoutTheMark() throws Exception {
    var released = Releases.directory(Releases.WITH_JAVA_API.getLast()).resolve("api.jar");
    assertThat(offered.types()).containsAll(ApiRecorder.classNames(List.of(released.toString())));
    for (var name : offered.types()) {
      assertThat(ApiRecorder.isVisible(current.get(name))).as("%s is public", name).isTrue();
      assertThat(offered.isMarked(current.get(name))).as("%s is marked", name).isFalse();
    }
    assertThat(offered.isMarked(current.get("dev.cairn.client.txn.LockSweep"))).isTrue();
  }

  @Test
  void aMarkedMemberAndOneWithAnUnlistedTypeAreNotRecorded() throws Exception {
    assertThat(recordedMethods("dev.cairn.client.CairnClientBuilder"))
        .contains("timeout")
        .doesNotContain("fenceToken", "allowDisabledKeyspace");
    assertThat(recordedMethods("dev.cairn.pd.PdConfig")).contains("of").doesNotContain("extension");
    assertThat(recordedMethods("dev.cairn.pd.PdServer")).as("unmarked overloads").contains("start");
  }

  private List<String> recordedMethods(String name) throws Exception {
    var type = ApiRecorder.reduce(current.get(name), offered);
    return type.getClassFile().getMethods().stream().map(MethodInfo::getName).toList();
  }
}
