package dev.cairn.compat.api;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import javassist.CtBehavior;
import javassist.CtClass;
import javassist.CtMember;
import javassist.Modifier;
import javassist.NotFoundException;
import javassist.bytecode.ClassFile;

/// Reduces classes to the form of the recorded `api.jar` files: the [OfferedApi], without code.
final class ApiRecorder {
  private static final Pattern TYPE_IN_SIGNATURE = Pattern.compile("L(dev/cairn/[^;<]+)");

  private ApiRecorder() {}

  static List<String> classNames(List<String> jars) throws IOException {
    var names = new TreeSet<String>();
    for (var jar : jars) {
      try (var zip = new ZipFile(jar)) {
        zip.stream()
            .map(ZipEntry::getName)
            .filter(name -> name.endsWith(".class"))
            .forEach(name -> names.add(name.replace(".class", "").replace('/', '.')));
      }
    }
    return List.copyOf(names);
  }

  static byte[] jar(Collection<CtClass> types) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var zip = new ZipOutputStream(bytes)) {
      for (var type : types) {
        var entry = new ZipEntry(type.getName().replace('.', '/') + ".class");
        entry.setTimeLocal(LocalDateTime.of(2020, 1, 1, 0, 0));
        zip.putNextEntry(entry);
        var file = new ByteArrayOutputStream();
        type.getClassFile().write(new DataOutputStream(file));
        file.writeTo(zip);
      }
    }
    return bytes.toByteArray();
  }

  static boolean isVisible(CtClass type) throws NotFoundException {
    var outer = type.getDeclaringClass();
    return isExported(type.getModifiers()) && (outer == null || isVisible(outer));
  }

  private static boolean isExported(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  /// Removes a type's code, its marked members, and those that name a type which is not offered.
  static CtClass reduce(CtClass type, OfferedApi offered) throws IOException {
    var members = new ArrayList<CtMember>(List.of(type.getDeclaredBehaviors()));
    members.addAll(List.of(type.getDeclaredFields()));
    members.removeIf(member -> !isExported(member.getModifiers()));
    for (var member : members) {
      if (!typesInSignature(member).allMatch(offered.types()::contains)
          || (member instanceof CtBehavior behavior && offered.isMarked(behavior))) {
        member.setModifiers(Modifier.setPrivate(member.getModifiers()));
      }
    }
    stripImplementation(type.getClassFile());
    return type;
  }

  private static Stream<String> typesInSignature(CtMember member) {
    return TYPE_IN_SIGNATURE
        .matcher(member.getSignature() + member.getGenericSignature())
        .results()
        .map(found -> found.group(1).replace('/', '.'));
  }

  private static void stripImplementation(ClassFile file) {
    file.getFields().removeIf(field -> !isExported(field.getAccessFlags()));
    file.getMethods().removeIf(method -> !isExported(method.getAccessFlags()));
    for (var method : file.getMethods()) {
      method.removeCodeAttribute();
      method
          .getAttributes()
          .removeIf(attribute -> !Set.of("Signature", "Exceptions").contains(attribute.getName()));
    }
    file.getAttributes()
        .removeIf(attribute -> !Set.of("Signature", "InnerClasses").contains(attribute.getName()));
    file.compact();
  }
}
