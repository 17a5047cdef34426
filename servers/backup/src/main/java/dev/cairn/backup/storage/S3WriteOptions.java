package dev.cairn.backup.storage;

import org.jspecify.annotations.Nullable;

/// The attributes of new S3 objects. Null leaves one to the bucket's default.
///
/// @param encryption the algorithm of server-side encryption
record S3WriteOptions(
    @Nullable String storageClass,
    @Nullable String acl,
    @Nullable String encryption,
    @Nullable String kmsKeyId) {}
