#!/usr/bin/env bash
# Sourced on a scratch machine: follows /tmp/given/Dockerfile, with that machine as the base image. Exports the image's
# variables, and writes them to /run/image.env.
java_program=$(readlink -f "$(command -v java)")
export JAVA_HOME=${java_program%/bin/java}
image_variables=(JAVA_HOME)

# Like the base image, this machine has a user with uid 1000.
id 1000 >/dev/null 2>&1 || useradd --uid 1000 ubuntu
if id zookeeper >/dev/null 2>&1; then userdel zookeeper; fi
if getent group zookeeper >/dev/null; then groupdel zookeeper; fi

while read -r instruction rest; do
    case "$instruction $rest" in
        'ENV '*)
            eval "export $rest"
            for assignment in $rest; do image_variables+=("${assignment%%=*}"); done
            ;;
        'COPY src/docker/'*' /')
            for file in ${rest% /}; do cp "/tmp/given/${file##*/}" /; done
            ;;
        'WORKDIR '*) cd "$rest" || exit ;;
        'ADD target/lockstep-*.tar.gz /') tar -xzf /tmp/given/lockstep-*.tar.gz -C / ;;
        'RUN apt-get '*)
            # There is no network here, so this machine's programs stand in, but only for packages that the image installs.
            for tool in netcat-openbsd:nc wget:wget curl:curl; do
                [[ $rest == *" ${tool%:*} "* ]] || rm -f "/usr/bin/${tool#*:}"
            done
            ;;
        'RUN '*) sh -c "$rest" </dev/null ;;
        'FROM '* | 'ARG '* | 'LABEL '* | 'VOLUME '* | 'EXPOSE '* | 'ENTRYPOINT '* | 'CMD '* | ' ') ;;
        *)
            echo "build-image.sh does not know this instruction: $instruction $rest" >&2
            exit 1
            ;;
    esac
done < <(sed -e '/^#/d' -e ':join' -e '/\\$/{N;s/\\\n//;b join' -e '}' /tmp/given/Dockerfile)

for name in "${image_variables[@]}"; do echo "$name=${!name}"; done >/run/image.env
