/// Encrypted files: AES-CTR behind a header that names the data key. Start at
/// [dev.cairn.engine.cipher.FileCipher] for the format, and at
/// [dev.cairn.engine.cipher.EncryptedFile] for the rule that no key stream is used twice.
@NullMarked
package dev.cairn.engine.cipher;

import org.jspecify.annotations.NullMarked;
