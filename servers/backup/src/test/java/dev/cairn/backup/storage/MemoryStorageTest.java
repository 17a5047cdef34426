package dev.cairn.backup.storage;

final class MemoryStorageTest extends StorageContract {
  @Override
  ExternalStorage open() {
    return new MemoryStorage();
  }
}
