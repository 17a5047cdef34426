package dev.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The public API has no protobuf or gRPC type.
final class PublicSignaturesTest {
  private static List<Class<?>> publicTypes(String name) throws Exception {
    var root =
        Path.of(CairnClient.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    var types = new ArrayList<Class<?>>();
    try (var files = Files.newDirectoryStream(root.resolve(name.replace('.', '/')), "*.class")) {
      for (var file : files) {
        types.add(Class.forName(name + "." + file.getFileName().toString().replace(".class", "")));
      }
    }
    types.removeIf(type -> !isVisible(type.getModifiers()));
    return types;
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private static List<String> signatures(Class<?> type) {
    var all =
        new ArrayList<>(
            List.of(
                type
                    + " extends "
                    + type.getGenericSuperclass()
                    + " "
                    + Arrays.toString(type.getGenericInterfaces())));
    Stream.concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredConstructors()))
        .filter(member -> isVisible(member.getModifiers()))
        .forEach(member -> all.add(member.toGenericString()));
    Stream.of(type.getFields()).forEach(field -> all.add(field.toGenericString()));
    return all;
  }

  @Test
  void noSignatureHasAWireType() throws Exception {
    for (var name :
        List.of(
            "dev.cairn.client",
            "dev.cairn.client.error",
            "dev.cairn.client.policy",
            "dev.cairn.client.lock",
            "dev.cairn.client.typed",
            "dev.cairn.client.saga")) {
      assertThat(publicTypes(name))
          .flatMap(PublicSignaturesTest::signatures)
          .isNotEmpty()
          .noneMatch(Pattern.compile("com\\.google\\.protobuf|kvproto\\.|io\\.grpc").asPredicate());
    }
  }
}
