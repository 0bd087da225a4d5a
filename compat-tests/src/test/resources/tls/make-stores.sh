#!/usr/bin/env bash
# Fills the current directory with key and trust stores, the way people make them with openssl and keytool.
# The password is "secret" unless a file's name says otherwise. Usage: make-stores.sh JAVA_HOME
set -euo pipefail
readonly JAVA=$1

keytool() {
    "$JAVA/bin/keytool" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -noprompt "$@"
}

# issue NAME KEY ISSUER [EXTENSION...] writes NAME.crt, and NAME.pem with the key and the certificate.
issue() {
    local name=$1 key=$2 issuer=$3
    shift 3
    openssl req -new -key "$key.key" -subj "/CN=$name" |
        openssl x509 -req -CA "$issuer.crt" -CAkey "$issuer.key" -days 2 -set_serial "$serial" \
            -extfile <(printf '%s\n' subjectAltName=DNS:localhost,IP:127.0.0.1 "$@") -out "$name.crt"
    cat "$key.key" "$name.crt" >"$name.pem"
    ((++serial))
}

# bundle NAME KEY CERTIFICATE [OPTION...] writes NAME.p12.
bundle() {
    openssl pkcs12 -export -out "$1.p12" -inkey "$2.key" -in "$3.crt" -passout pass:secret "${@:4}"
}

# convert NAME CERTIFICATE COMMAND... writes NAME.pem with the key that the command prints.
convert() {
    cat <(openssl "${@:3}") "$2.crt" >"$1.pem"
    grep -q PRIVATE "$1.pem"
}

serial=1
openssl genpkey -algorithm RSA -out rsa.key
openssl pkey -in rsa.key -out ca.key
for key in ec other intermediate stranger-ca; do
    openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out $key.key
done
openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384 -out p384.key
openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-521 -out p521.key
openssl genpkey -algorithm Ed25519 -out ed25519.key
openssl genpkey -algorithm Ed25519 -out ed-ca.key
openssl genpkey -algorithm RSA-PSS -out pss.key
for ca in ca ed-ca stranger-ca; do
    openssl req -x509 -new -key $ca.key -subj /CN=$ca -days 2 -out $ca.crt
    cp $ca.crt $ca.pem
done

# Key types, usages and chains.
for key in rsa ec p384 p521 ed25519 pss; do
    issue $key $key ca
    bundle $key $key $key
done
issue server-only ec ca extendedKeyUsage=serverAuth
issue client-only other ca extendedKeyUsage=clientAuth
issue signing-only rsa ca keyUsage=critical,digitalSignature extendedKeyUsage=serverAuth,clientAuth
issue encipher-only rsa ca keyUsage=critical,keyEncipherment
issue stranger other stranger-ca
issue under-ed-ca ec ed-ca
issue intermediate intermediate ca basicConstraints=critical,CA:TRUE
issue leaf ec intermediate
touch index.txt
printf '%s\n' '[ca]' default_ca=x '[x]' database=index.txt serial=serial.txt policy=y default_md=sha256 '[y]' commonName=supplied >ca.cnf
openssl req -new -key other.key -subj /CN=expired -out expired.csr
openssl ca -batch -notext -config ca.cnf -cert ca.crt -keyfile ca.key -outdir . -rand_serial -in expired.csr \
    -startdate 20200101000000Z -enddate 20200102000000Z -out expired.crt
cat other.key expired.crt >expired.pem
bundle expired other expired -name expired
bundle server-only ec server-only -name server
bundle client-only other client-only -name client
bundle under-ed-ca ec under-ed-ca
bundle stranger other stranger
bundle chain ec leaf -certfile intermediate.crt
cat leaf.pem intermediate.crt ca.crt >chain.pem
cat leaf.pem ca.crt intermediate.crt >chain-unordered.pem
cat ca.crt intermediate.crt leaf.crt ec.key >chain-reversed.pem
cat leaf.pem leaf.crt intermediate.crt stranger-ca.crt >chain-padded.pem

# Encodings of private keys.
secret=(-passout pass:secret)
convert pkcs1 rsa rsa -in rsa.key -traditional
convert pkcs1-aes rsa rsa -in rsa.key -traditional -aes256 "${secret[@]}"
convert pkcs1-des3 rsa rsa -in rsa.key -traditional -des3 "${secret[@]}"
convert sec1 ec ec -in ec.key
convert sec1-aes ec ec -in ec.key -aes128 "${secret[@]}"
cat <(openssl ecparam -name prime256v1) sec1.pem >sec1-parameters.pem
convert pkcs8-aes rsa pkcs8 -topk8 -in rsa.key "${secret[@]}"
convert pkcs8-des3 rsa pkcs8 -topk8 -in rsa.key -v2 des3 "${secret[@]}"
convert pkcs8-sha1 ec pkcs8 -topk8 -in ec.key -v2 aes128 -v2prf hmacWithSHA1 "${secret[@]}"
convert pkcs8-v1 rsa pkcs8 -topk8 -in rsa.key -v1 PBE-SHA1-3DES "${secret[@]}"
convert pkcs8-ed25519 ed25519 pkcs8 -topk8 -in ed25519.key "${secret[@]}"
convert pkcs8-empty-password ec pkcs8 -topk8 -in ec.key -passout pass:
convert pkcs8-scrypt ec pkcs8 -topk8 -in ec.key -scrypt "${secret[@]}"

# Combined and annotated files.
cat ec.crt ec.key >certificate-first.pem
openssl pkcs12 -in chain.p12 -passin pass:secret -nodes -out bag-attributes.pem
cat ec.key <(openssl x509 -in ec.crt -text) | sed 's/$/\r/' >annotated-crlf.pem
cat ec.pem ca.crt >everything.pem
cat other.key ec.crt >mismatch.pem
cat stranger-ca.crt ed-ca.crt ca.crt >authorities.pem
openssl x509 -in ca.crt -addtrust clientAuth -out trusted-certificate.pem
cp ec.key key-only.pem
cp ec.pem really-pem.jks
cp ec.p12 no-extension
touch empty.pem empty.jks

# PKCS#12 and JKS.
bundle empty-password ec ec -passout pass:
bundle unencrypted ec ec -passout pass: -keypbe NONE -certpbe NONE -nomac
bundle legacy rsa rsa -legacy
bundle spaces ec ec -passout 'pass: se cret '
printf ' se cret \n' >spaces.password
printf 'secret\n' >secret.password
openssl pkcs12 -export -nokeys -in ca.crt -out openssl-trust.p12 "${secret[@]}"

from=(-importkeystore -srcstorepass secret -deststorepass secret)
keytool "${from[@]}" -srckeystore server-only.p12 -destkeystore server.jks -deststoretype JKS
keytool "${from[@]}" -srckeystore server-only.p12 -destkeystore own-key-password.jks -deststoretype JKS \
    -srcalias server -destkeypass another
cp server.jks several.jks
keytool "${from[@]}" -srckeystore expired.p12 -destkeystore several.jks
keytool "${from[@]}" -srckeystore client-only.p12 -destkeystore several.jks
keytool -importcert -file ca.crt -storepass secret -keystore trust.jks -storetype JKS
keytool -importcert -file ca.crt -storepass secret -keystore trust.p12 -storetype PKCS12
cp trust.jks nobody.jks
keytool -delete -alias mykey -storepass secret -keystore nobody.jks
keytool -genkeypair -keyalg EC -dname CN=self-signed -ext san=ip:127.0.0.1 -storepass secret -keystore self-signed.p12
openssl pkcs12 -in self-signed.p12 -passin pass:secret -nokeys >>authorities.pem
